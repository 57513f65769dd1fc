//! What calls take and answer, by the types that their handlers read and write.

use super::super::answer::{self, JSON};
use crate::{
    api::{
        account::{
            Account, AccountUpdate, Accounts, Login, LoginWays, MadeAccount, NewAccount, NewPassword, OpenIdBegin,
            OpenIdBegun, Renewal, Session,
        },
        alert::{Alert, Alerts, SettledAlert},
        api_key::{ApiKey, ApiKeys, CreatedApiKey, NewApiKey},
        chain::{AnchorView, HeaderView, InForce, Live, NewParameters, NewValidators, Ready, SigningSet, UpdateView},
        dispensing::{Dispensing, Dispensings, NewDispensing, UndoDispensing},
        goods::{NewLot, NewPackAliases, NewPacks, UnitContents},
        health::NodeHealth,
        house::{Given, NewReorderLevel, NewWard, ReorderLevels, Wards},
        list::{ListPreview, ListRegistered},
        medicine::{Medicines, NewMedicine, NewProductAlias, Product, RegisteredMedicine},
        member::{KeyUpdate, Me, MemberUpdate, Members, NewMember},
        packs::{OpenedPacks, Outbox, PackItem, PacksDone, Verdicts},
        patient::{Invitation, PatientToken, ShownInvitation},
        proof::{BucketView, BundleView, ProofRequest, ProofView, Timeline},
        recall::{Impact, Measures, NewMeasure, TakenMeasure},
        recorded::Recorded,
        report::{HandedIn, Report},
        stock::{Figures, OwnStock},
        trade::{Delivery, NewStep, TakenStep, Trades},
        verification::{Connectivity, Verification},
    },
    service::{
        access::{DEEDS, Verb},
        approval,
        import::Part,
    },
};
use schemars::{
    JsonSchema, Schema, SchemaGenerator,
    generate::SchemaSettings,
    transform::{RecursiveTransform, Transform},
};
use serde_json::{Map, Value, json};

/// The JSON that a call takes and answers; what has no JSON, and what standards describe, has no type here.
#[derive(Clone, Copy)]
struct Shape {
    verb: Verb,
    path: &'static str,
    takes: Option<Describe>,
    answers: Option<Describe>,
    /// The media type of the same answer in bytes, which is the one that clients verify.
    bytes: Option<&'static str>,
}

/// Describes a type, with what it needs among the definitions.
type Describe = fn(&mut SchemaGenerator) -> Schema;

/// Describes calls; the types that it meets on the way end in `components.schemas`.
pub(super) struct Shapes {
    taken: SchemaGenerator,
    answered: SchemaGenerator,
}

impl Shapes {
    pub(super) fn new() -> Self {
        let settings = || SchemaSettings::draft2020_12().with(|it| it.definitions_path = "/components/schemas".into());
        let [taken, answered] = [settings().for_deserialize(), settings().for_serialize()];
        Self { taken: taken.into_generator(), answered: answered.into_generator() }
    }

    /// What a body is, if it is JSON of the node's own.
    pub(super) fn taken(&mut self, verb: Verb, path: &str) -> Option<Value> {
        let schema = shape(verb, path)?.takes?(&mut self.taken);
        Some(without_bounds(schema))
    }

    /// The forms of an answer, by media type.
    pub(super) fn answered(&mut self, verb: Verb, path: &str) -> Option<Value> {
        let shape = shape(verb, path)?;
        let schema = shape.answers?(&mut self.answered);
        let mut content = json!({ JSON: { "schema": without_bounds(schema) } });
        if let Some(bytes) = shape.bytes {
            answer::set(&mut content, bytes, json!({ "schema": { "type": "string", "format": "binary" } }));
        }
        Some(content)
    }

    /// The types that were met, by name.
    pub(super) fn schemas(mut self) -> Map<String, Value> {
        let mut schemas = self.taken.take_definitions(true);
        schemas.extend(self.answered.take_definitions(true));
        let bare = |(name, schema)| Some((name, without_bounds(Schema::try_from(schema).ok()?)));
        schemas.into_iter().filter_map(bare).collect()
    }
}

fn shape(verb: Verb, path: &str) -> Option<Shape> {
    let is_deed = DEEDS.iter().any(|(deed, _)| *deed == path);
    let own = SHAPES.iter().find(|shape| shape.verb == verb && shape.path == path).copied();
    own.or_else(|| is_deed.then_some(A_DEED))
}

/// A number's format says its range already.
fn without_bounds(mut schema: Schema) -> Value {
    let mut bare = RecursiveTransform(|schema: &mut Schema| {
        schema.remove("minimum");
        schema.remove("maximum");
    });
    bare.transform(&mut schema);
    schema.to_value()
}

const fn get<A: JsonSchema>(path: &'static str) -> Shape {
    Shape { verb: Verb::Get, path, takes: None, answers: Some(described::<A>), bytes: None }
}

const fn verified<A: JsonSchema>(path: &'static str, bytes: &'static str) -> Shape {
    Shape { bytes: Some(bytes), ..get::<A>(path) }
}

const fn post<T: JsonSchema, A: JsonSchema>(path: &'static str) -> Shape {
    Shape { verb: Verb::Post, takes: Some(described::<T>), ..get::<A>(path) }
}

fn described<T: JsonSchema>(generator: &mut SchemaGenerator) -> Schema {
    generator.subschema_for::<T>()
}

/// The same for all that is done to packs and units.
const A_DEED: Shape = post::<Vec<PackItem>, PacksDone>("/v1/packs/{deed}");

const SHAPES: &[Shape] = &[
    get::<Live>("/health/live"),
    get::<Ready>("/health/ready"),
    verified::<AnchorView>("/v1/anchor", answer::ANCHOR),
    verified::<UpdateView>("/v1/updates", answer::UPDATE),
    verified::<HeaderView>("/v1/headers/{height}", answer::UPDATE),
    verified::<ProofView>("/v1/proofs", answer::PROOF),
    Shape { bytes: Some(answer::PROOF), ..post::<ProofRequest, ProofView>("/v1/proofs") },
    verified::<BucketView>("/v1/buckets/{bits}/{hex}", answer::BUCKET),
    verified::<BundleView>("/v1/bundles", answer::BUNDLE),
    verified::<Product>("/v1/products/{scheme}/{code}", answer::PROOF),
    get::<Timeline>("/v1/timeline"),
    get::<Connectivity>("/checkConnectivity"),
    get::<Verification>("/verify/gtin/{gtin}/lot/{lot}/ser/{ser}"),
    post::<Report, HandedIn>("/v1/reports"),
    Shape { verb: Verb::Post, ..get::<HandedIn>("/v1/forks") },
    post::<Login, Session>("/v1/login"),
    get::<LoginWays>("/v1/login/openid"),
    post::<OpenIdBegin, OpenIdBegun>("/v1/login/openid"),
    post::<Renewal, Session>("/v1/login/renew"),
    Shape { answers: None, ..post::<NewPassword, Session>("/v1/login/password") },
    get::<Accounts>("/v1/accounts"),
    post::<NewAccount, MadeAccount>("/v1/accounts"),
    post::<AccountUpdate, MadeAccount>("/v1/accounts/{name}"),
    Shape { verb: Verb::Post, ..get::<Account>("/v1/accounts/{name}/unlink") },
    get::<ApiKeys>("/v1/api-keys"),
    post::<NewApiKey, CreatedApiKey>("/v1/api-keys"),
    Shape { verb: Verb::Post, ..get::<ApiKey>("/v1/api-keys/{name}/revoke") },
    get::<Me>("/v1/me"),
    get::<Medicines>("/v1/medicines"),
    post::<NewMedicine, RegisteredMedicine>("/v1/medicines"),
    post::<NewProductAlias, Recorded>("/v1/medicines/alias"),
    post::<NewMedicine, Recorded>("/v1/medicines/change"),
    get::<Members>("/v1/members"),
    post::<NewMember, Changed>("/v1/members"),
    post::<MemberUpdate, Changed>("/v1/members/{member}"),
    post::<KeyUpdate, Changed>("/v1/members/{member}/keys"),
    get::<SigningSet>("/v1/validators"),
    post::<NewValidators, approval::Request>("/v1/validators"),
    get::<InForce>("/v1/parameters"),
    post::<NewParameters, approval::Request>("/v1/parameters"),
    post::<approval::Request, Recorded>("/v1/approvals"),
    get::<OwnStock>("/v1/stock"),
    get::<ReorderLevels>("/v1/stock/levels"),
    post::<NewReorderLevel, ReorderLevels>("/v1/stock/levels"),
    get::<Given>("/v1/stock/given"),
    get::<Wards>("/v1/wards"),
    post::<NewWard, Wards>("/v1/wards"),
    get::<OpenedPacks>("/v1/packs/opened"),
    get::<Dispensings>("/v1/dispensings"),
    post::<NewDispensing, Dispensing>("/v1/dispensings"),
    post::<UndoDispensing, Dispensing>("/v1/dispensings/undo"),
    get::<Outbox>("/v1/outbox"),
    get::<Measures>("/v1/recalls"),
    post::<NewMeasure, TakenMeasure>("/v1/recalls"),
    get::<Impact>("/v1/recalls/impact"),
    get::<Alerts>("/v1/alerts"),
    post::<SettledAlert, Alert>("/v1/alerts/{id}"),
    get::<Figures>("/v1/stats"),
    get::<NodeHealth>("/v1/node"),
    get::<Trades>("/v1/orders"),
    post::<NewStep, TakenStep>("/v1/orders"),
    post::<Vec<PackItem>, Delivery>("/v1/deliveries/check"),
    post::<Vec<PackItem>, Verdicts>("/v1/packs/verify"),
    post::<NewLot, Recorded>("/v1/lots"),
    post::<NewPacks, Recorded>("/v1/packs/register"),
    post::<NewPackAliases, Recorded>("/v1/packs/alias"),
    post::<Part, ListPreview>("/v1/import/preview"),
    post::<Part, ListRegistered>("/v1/import"),
    post::<UnitContents, Recorded>("/v1/units/pack"),
    post::<UnitContents, Recorded>("/v1/units/unpack"),
    Shape { verb: Verb::Post, ..get::<Recorded>("/v1/events") },
    Shape { verb: Verb::Post, ..get::<Invitation>("/fhir/Patient/{id}/$invite") },
    post::<ShownInvitation, PatientToken>("/v1/my/token"),
];

/// What a change is answered that the validators may have to approve: where it stands, or the request that they sign.
#[derive(JsonSchema)]
#[serde(untagged)]
#[expect(dead_code, reason = "a description of two answers")]
enum Changed {
    /// It is done.
    Recorded(Recorded),
    /// It is asked for.
    Request(approval::Request),
}
