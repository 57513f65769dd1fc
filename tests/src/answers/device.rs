//! The calls of the libraries' entry point, against the lying node. Each call is recorded as a step of a vector.

use super::{CHINESE, ENGLISH, Texts, World};
use crate::liar::{NodeBehaviour, respond};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_core::{
    answer::{
        Assessment, CheckItem, CheckMode, CheckReport, CheckRun, ChoiceKind, Facts, Overview, Replies, Timestamp, Tone,
        assess_many,
    },
    encoding::Message,
    plain::{Client, Question, Reply},
    verdict::Purpose,
};
use serde_json::{Map, Value, json};
use std::mem;

pub(super) const NODE: &str = "https://node.example/";

/// A device with its stored state. It restores the client for every call, as an application does.
#[derive(Debug)]
pub struct Device {
    pub world: World,
    /// The node's behaviour, or `None` without a network.
    pub node: Option<NodeBehaviour>,
    /// A text in the URLs that the node answers with an error.
    pub failing: Option<&'static str>,
    /// The status with which the node refuses a proof for several codes.
    pub post_status: Option<u16>,
    pub memory: Option<Vec<u8>>,
    /// The URLs and bodies of the latest check.
    pub sent: Vec<String>,
    pub reports: Vec<CheckReport>,
    /// The facts and replies of the latest answers.
    pub stored: Vec<(Facts, Replies)>,
    pub recorder: Recorder,
}

/// The recorded steps, and the distinct response bodies that they refer to.
#[derive(Debug, Default)]
pub struct Recorder {
    pub(super) steps: Vec<Value>,
    pub(super) bodies: Vec<String>,
    pub(super) responses: Map<String, Value>,
}

impl Default for Device {
    fn default() -> Self {
        Self {
            world: World::default(),
            node: Some(NodeBehaviour::Honest),
            failing: None,
            post_status: None,
            memory: None,
            sent: Vec::new(),
            reports: Vec::new(),
            stored: Vec::new(),
            recorder: Recorder::default(),
        }
    }
}

impl Device {
    pub fn check(&mut self, scan: &str, purpose: Option<Purpose>) -> Assessment {
        self.check_scans("check", &[scan.into()], purpose, CheckMode::Standard).answers.remove(0)
    }

    pub fn check_many(&mut self, scans: &[String], purpose: Option<Purpose>) -> Overview {
        self.check_scans("checkMany", scans, purpose, CheckMode::Together)
    }

    pub fn reply(&mut self, kind: ChoiceKind) -> Assessment {
        self.stored.truncate(1);
        let answer = self.answer();
        let mut choices = answer.question.into_iter().flat_map(|question| question.choices).chain(answer.alternatives);
        self.stored[0].1 = choices.find(|choice| choice.kind == kind).expect("an offered choice").replies;
        if self.answer().needs_recheck {
            self.run_again(CheckMode::Standard);
        }
        self.record(json!({ "call": "reply", "choice": kind })).answers.remove(0)
    }

    pub fn assess(&mut self) -> Assessment {
        self.stored.truncate(1);
        self.record(json!({ "call": "assess" })).answers.remove(0)
    }

    pub fn recheck(&mut self) -> Assessment {
        self.stored.iter_mut().for_each(|(_, replies)| replies.saved = true);
        self.run_again(CheckMode::Anonymous);
        let changes: Vec<_> = self.reports.iter().map(|report| report.change).collect();
        self.record(json!({ "call": "recheck", "changes": changes })).answers.remove(0)
    }

    /// Returns the first of the latest answers, at the current time.
    pub fn answer(&self) -> Assessment {
        self.overview(&ENGLISH).answers.remove(0)
    }

    /// Runs a check. The replies of the latest answers stay.
    pub fn run(&mut self, items: Vec<CheckItem>, mode: CheckMode) {
        let anchor = self.world.chains.anchor.to_bytes();
        let client =
            self.memory.as_ref().map_or_else(|| Client::new(&anchor), |memory| Client::resume(&anchor, memory));
        let mut client = client.expect("a client");
        let mut run = CheckRun::new(items, mode).expect("valid items");
        self.sent.clear();
        let mut questions = run.begin(&mut client, &[NODE.into()], vec![NODE.into()], self.world.now_ms);
        while !questions.is_empty() {
            let replies = questions.iter().map(|question| self.send(question)).collect();
            questions = run.next(&mut client, replies, self.world.now_ms);
        }
        self.memory = Some(client.memory());
        self.reports = run.reports(&client, self.world.now_ms);
        self.stored.resize(self.reports.len(), Default::default());
        for ((facts, _), report) in self.stored.iter_mut().zip(&self.reports) {
            *facts = Facts::decode(&report.facts).expect("encoded facts");
        }
    }

    fn check_scans(&mut self, call: &str, scans: &[String], purpose: Option<Purpose>, mode: CheckMode) -> Overview {
        self.stored = vec![(Facts::default(), Replies { purpose, ..Replies::default() }); scans.len()];
        self.run(scans.iter().map(|scan| CheckItem { scan: scan.clone(), ..CheckItem::default() }).collect(), mode);
        self.record(json!({ "call": call, "scans": scans, "purpose": purpose }))
    }

    fn run_again(&mut self, mode: CheckMode) {
        let item =
            |answer: Assessment| CheckItem { scan: answer.scan, facts: Some(answer.facts), ..CheckItem::default() };
        self.run(self.overview(&ENGLISH).answers.into_iter().map(item).collect(), mode);
    }

    fn send(&mut self, question: &Question) -> Reply {
        let body = question.body.as_deref().unwrap_or_default();
        self.sent.push(format!("{} {}", question.url, String::from_utf8_lossy(body)));
        let Some(behaviour) = self.node else { return Reply::Broken { cause: "network".into() } };
        let is_failing = self.failing.is_some_and(|text| question.url.contains(text));
        let behaviour = if is_failing { NodeBehaviour::Error } else { behaviour };
        let target = question.url.strip_prefix(NODE).expect("a path below the node's address");
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let mut response = respond(&self.world.chains, behaviour, path, query, body);
        if let Some(status) = self.post_status.filter(|_| question.body.is_some()) {
            response.status = status;
            response.body = b"{}".into();
        }
        self.recorder.add_response(&question.url, response.status, &response.body);
        response.into()
    }

    fn overview(&self, texts: &Texts) -> Overview {
        assess_many(&self.stored, Timestamp(self.world.now_ms), texts).expect("valid replies")
    }

    fn record(&mut self, call: Value) -> Overview {
        let summaries = |texts: &Texts| self.overview(texts).answers.iter().map(summary).collect::<Value>();
        let expected = json!({ "en": summaries(&ENGLISH), "zh-Hans": summaries(&CHINESE) });
        let mut step = json!({
            "now_ms": self.world.now_ms, "scans": [], "purpose": null, "choice": null, "expected": expected,
            "responses": mem::take(&mut self.recorder.responses),
        });
        for (name, value) in call.as_object().into_iter().flatten() {
            step[name] = value.clone();
        }
        self.recorder.steps.push(step);
        self.overview(&ENGLISH)
    }
}

impl Recorder {
    pub(super) fn add_response(&mut self, url: &str, status: u16, body: &[u8]) {
        let body = STANDARD.encode(body);
        let index = self.bodies.iter().position(|known| *known == body).unwrap_or_else(|| {
            self.bodies.push(body);
            self.bodies.len() - 1
        });
        self.responses.insert(url.into(), json!({ "status": status, "body": index }));
    }
}

/// Panics unless the answer has the tone and the headline.
#[track_caller]
pub fn expect(answer: &Assessment, tone: Tone, headline: &str) {
    assert_eq!((answer.tone, answer.headline.as_str()), (tone, headline), "{}: {:?}", answer.scan, answer.lines);
}

fn summary(answer: &Assessment) -> Value {
    let question = answer.question.as_ref();
    let choices: Vec<_> = question.iter().flat_map(|question| &question.choices).map(|choice| choice.kind).collect();
    json!({
        "tone": answer.tone,
        "code": answer.code,
        "headline": answer.headline,
        "lines": answer.lines,
        "next": answer.next.as_ref().map(|next| &next.text),
        "question": question.map(|question| question.kind),
        "choices": choices,
        "medicine": answer.medicine.as_ref().map(|medicine| &medicine.label),
        "cause": answer.recall.as_ref().and_then(|recall| recall.cause.as_ref()),
        "expires_ms": answer.expires_at.map(|time| time.0),
    })
}
