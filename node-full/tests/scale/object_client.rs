//! The object storage client against a folder, a real S3 server, and servers that deviate from S3.

use super::s3_model::{Behaviour, S3Model};
use crate::{servers::s3::S3Server, testnet::NodeHandle};
use medproof_basics::config::{ObjectStoreConfig, ServerRole::Write};
use medproof_ledger::objects::ObjectStorageClient;

fn assert_conforms(settings: &ObjectStoreConfig) {
    let client = ObjectStorageClient::new(settings).unwrap();
    client.probe().unwrap();
    let names = ["a/1", "b-old/1", "b/1", "b/2", "b/x/1", "b/x/2", "b/y/1", "b2/1", "c/1"];
    for contents in [1, 2] {
        client.create_all(&names.map(|name| (name.to_owned(), vec![contents]))).unwrap();
    }
    assert_eq!(client.get("b/1").unwrap().unwrap(), [1][..]);
    for folder in ["b", "b/x", "absent"] {
        for after in ["", "a/1", "b", "b/", "b/1", "b/15", "b/x", "b/x/1", "b/z", "c"] {
            let expected = names.iter().filter(|name| name.starts_with(&format!("{folder}/")) && **name > after);
            let expected: Vec<_> = expected.copied().collect();
            assert_eq!(client.list(folder, after).unwrap(), expected, "{folder} after {after}");
        }
    }
    for _ in 0..2 {
        client.delete("b/x/1").unwrap();
        assert_eq!(client.list("b/x", "").unwrap(), ["b/x/2"]);
    }
}

#[test]
fn a_folder_conforms() {
    let dir = tempfile::tempdir().unwrap();
    assert_conforms(&ObjectStoreConfig { url: dir.path().display().to_string(), ..ObjectStoreConfig::default() });
}

#[test]
fn an_s3_server_conforms_and_lists_more_than_one_page() {
    let Some(s3) = S3Server::start() else { return };
    assert_conforms(&s3.settings(Write));
    let client = ObjectStorageClient::new(&s3.settings(Write)).unwrap();
    let names: Vec<_> = (0..1_010).map(|number| format!("b/many/{number:04}")).collect();
    client.create_all(&names.iter().map(|name| (name.clone(), vec![1])).collect::<Vec<_>>()).unwrap();
    assert!(client.list("b/many", "").unwrap() == names);
    assert!(client.list("b/many", &names[4]).unwrap() == names[5..]);
}

#[test]
fn oss_gets_its_own_header_and_no_object_once_it_ignores_that() {
    let server = S3Model::start(Behaviour::Oss);
    assert_conforms(&server.settings());
    let client = ObjectStorageClient::new(&server.settings()).unwrap();
    client.create_all(&[("lock".into(), vec![1])]).unwrap();
    server.set(Behaviour::OssWithVersioning);
    let error = client.create_all(&[("lock".into(), vec![2])]).unwrap_err();
    assert_eq!(error.code().as_str(), "node.objects.overwrites");
    assert_eq!(client.get("lock").unwrap().unwrap(), [1][..]);
}

#[test]
fn doctor_and_the_probe_name_a_servers_fault() {
    let (dir, server) = (tempfile::tempdir().unwrap(), S3Model::start(Behaviour::Oss));
    let node = NodeHandle::with_own_chain(dir.path());
    node.configure(|config| config.objects = Some(server.settings()));
    for (behaviour, doctor, probe) in [
        (Behaviour::OssWithVersioning, "node.objects.overwrites", "node.objects.overwrites"),
        (Behaviour::Overwrites, "node.objects.overwrites", "node.objects.overwrites"),
        (Behaviour::ListsEverything, "node.objects.inconsistent", "node.objects.inconsistent"),
        (Behaviour::ListsNothing, "node.objects.inconsistent", "node.objects.inconsistent"),
        // The archive deletes nothing, but backups do.
        (Behaviour::RefusesDeletion, "passed", "node.objects"),
    ] {
        server.set(behaviour);
        assert_eq!(node.doctor("objects").split(' ').next(), Some(doctor), "{behaviour:?}");
        let error = ObjectStorageClient::new(&server.settings()).unwrap().probe().unwrap_err();
        assert_eq!(error.code().as_str(), probe, "{behaviour:?}");
    }
}
