//! Runs the commands and the proxy configuration of `docs/en/operating/scale.md` verbatim.

use super::{cluster::create_cluster, code_block, expected};
use crate::{
    servers::{
        self, PASSWORD, ServerProcess, find_executable, free_port, postgres::PostgresServer, s3::S3Server, stdout_of,
    },
    testnet::{NodeHandle, PROGRAM, wait_until},
};
use medproof_basics::config::{
    Config,
    ServerRole::{Read, Write},
};
use std::{fs, net::TcpStream, path::Path, process::Command};

fn run_commands(dir: &Path, commands: &str, words: &[(&str, &NodeHandle)]) {
    let commands = words
        .iter()
        .fold(commands.to_owned(), |text, (word, node)| text.replace(word, &format!("node-{}", node.number)));
    stdout_of(
        Command::new("bash")
            .args(["-ec", &commands.replace("medproof --", &format!("'{PROGRAM}' --"))])
            .current_dir(dir),
    );
}

#[test]
fn three_followers_begin_from_a_snapshot_and_serve_behind_a_proxy() {
    let (Some(mut postgres), Some(s3), Some(nginx)) =
        (PostgresServer::start(&["--jit=off"]), S3Server::start(), find_executable("nginx"))
    else {
        return;
    };
    let example: Config = toml::from_str(&[code_block("[postgres]"), code_block("[objects]")].concat()).unwrap();
    assert_eq!(example.objects.unwrap().url, s3.settings(Write).url);
    let folder = servers::credentials_dir();
    let (dir, [writer, followers @ ..]) = (folder.path(), create_cluster::<4>(folder.path()));
    writer.configure(|config| {
        (config.postgres, config.objects) = (Some(postgres.settings(Write)), Some(s3.settings(Write)))
    });
    let _writing = writer.serve();
    writer.stock();
    writer.json("patient add --family Examplepatient --given Mei");
    let (mut nodes, port) = (Vec::new(), free_port());
    let mut proxy = code_block("upstream").replace("443", &format!("127.0.0.1:{port}")).replace("/etc/medproof/", "");
    for (follower, number) in followers.iter().zip(1..) {
        writer.run_workload(number);
        follower.configure(|config| {
            (config.postgres, config.objects, config.api.behind_proxy) =
                (Some(postgres.settings(Read)), Some(s3.settings(Read)), true);
        });
        follower.copy_key(&writer, "token.key");
        run_commands(dir, code_block("objects snapshot"), &[("WRITER", &writer), ("NEW", follower)]);
        assert!(follower.open().view().rows_under("record", &[]).unwrap().is_empty());
        nodes.push(follower.serve());
        proxy = proxy
            .replace(&format!("f{number}.example:7410"), &follower.running().unwrap()["api"].as_str().unwrap()[7..]);
    }
    run_commands(dir, code_block("postgres rebuild"), &[("WRITER", &writer)]);
    assert_eq!(followers[0].error_code("postgres rebuild"), "cli.postgres.reader");
    let dump = stdout_of(Command::new("pg_dump").arg(postgres.url()).env("PGPASSWORD", PASSWORD));
    assert!(dump.contains("S3X19") && !dump.contains("Examplepatient"));
    followers.iter().for_each(|follower| follower.wait_for_gauge("height", writer.height()));

    let paths =
        ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|kind| format!("{kind}_temp_path {kind};")).concat();
    fs::write(
        dir.join("nginx.conf"),
        format!("daemon off; master_process off; pid pid; events {{}} http {{ {paths} {proxy} }}"),
    )
    .unwrap();
    let mut command = Command::new(nginx);
    command.args(["-e", "stderr", "-c", "nginx.conf", "-p"]).arg(dir);
    let mut proxy = ServerProcess::spawn(command, dir);
    proxy.run_until(|| TcpStream::connect(("127.0.0.1", port)).is_ok());
    let token = format!("authorization: Bearer {}", writer.output("token --subject his --staff machine").trim());
    let curl = |path: &str| {
        stdout_of(
            Command::new("curl")
                .args([
                    "-sS",
                    "--cacert",
                    "certificate.pem",
                    "-H",
                    &token,
                    "-H",
                    "accept: application/json",
                    &format!("https://127.0.0.1:{port}{path}"),
                ])
                .current_dir(dir),
        )
    };
    assert!(curl("/metrics").contains("access.loopback"));
    for node in &mut nodes {
        for path in ["/v1/stock", "/v1/medicines?q=amox"] {
            assert_eq!(curl(path), String::from_utf8(writer.get(path).unwrap().1).unwrap());
        }
        assert!(curl(&format!("/v1/bundles?code={}", writer.scan("S3X1"))).contains("dispense"));
        node.kill();
    }

    postgres.server.stop();
    writer.run_workload(4);
    writer.wait_for_output("status", "The server in [postgres] does not keep up");
    writer.wait_for_output("doctor --language zh", "节点无法使用 PostgreSQL");
    assert_eq!(writer.get("/health/ready").unwrap().0, 200);
    postgres.run();
    writer.wait_for_gauge("postgres_height", writer.height());
}

#[test]
fn backup_and_archive_restore_a_lost_ledger() {
    let (Some(postgres), Some(s3)) = (PostgresServer::start(&["--jit=off"]), S3Server::start()) else { return };
    let dir = tempfile::tempdir().unwrap();
    let [node] = create_cluster(dir.path());
    node.configure(|config| {
        (config.postgres, config.objects) = (Some(postgres.settings(Write)), Some(s3.settings(Write)))
    });
    let running = node.serve();
    node.stock();
    node.run_workload(0);
    let (backup, restore) = code_block("backup s3").split_once('\n').unwrap();
    run_commands(dir.path(), backup, &[("WRITER", &node)]);
    assert_eq!(node.error_code("backup s3://medproof/backups/2026-12-25"), "node.objects.taken");
    // SeaweedFS would create a missing bucket if its name were valid.
    assert_eq!(node.error_code("backup s3://no_such_bucket/a"), "node.objects");
    node.run_workload(1);
    ["postgres_height", "objects_height"].iter().for_each(|gauge| node.wait_for_gauge(gauge, node.height()));
    wait_until("both EPCIS events are stored", || {
        stdout_of(Command::new("find").arg(s3.files()).args(["-type", "f", "-path", "*/epcis/*"])).lines().count() == 2
    });
    drop(running);
    node.json("objects snapshot");
    let plain =
        Command::new("grep").args(["-rlE", "S0X19|example:secret"]).arg(s3.files().join("..")).output().unwrap();
    assert_eq!(plain.status.code(), Some(1), "{plain:?}");

    fs::remove_file(node.data.join("ledger.redb")).unwrap();
    assert_eq!(node.error_code("restore s3://medproof/backups/other"), "node.objects.absent");
    run_commands(dir.path(), restore, &[("RESTORED", &node)]);
    // Produce blocks while PostgreSQL is not configured, so that the database misses them.
    node.configure(|config| config.postgres = None);
    let running = node.serve();
    node.run_workload(2);
    assert_eq!(String::from_utf8(node.get("/epcis/events").unwrap().1).unwrap().matches("example:secret").count(), 3);
    drop(running);
    node.configure(|config| config.postgres = Some(postgres.settings(Write)));
    let running = node.serve();
    node.wait_for_gauge("postgres_height", node.height());
    drop(running);
    expected::rows(&postgres, &node.open().view());

    let stranger = NodeHandle::new(dir.path(), 2);
    stranger.json("init");
    assert_eq!(stranger.error_code("postgres rebuild"), "cli.not-set");
    stranger.configure(|config| {
        (config.postgres, config.objects) = (Some(postgres.settings(Write)), Some(s3.settings(Write)))
    });
    assert_eq!(stranger.error_code("postgres rebuild"), "node.postgres.other");
    assert_eq!(stranger.error_code("objects snapshot"), "node.objects.sealed");
    stranger.configure(|config| config.postgres.as_mut().unwrap().authorities = None);
    assert!(stranger.output("doctor").contains("invalid peer certificate"));
}
