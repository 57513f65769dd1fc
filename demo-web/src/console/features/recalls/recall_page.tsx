import { Alert, Button, Card, Descriptions, Flex, Form, Select, Tabs } from "antd";
import { type ReactNode, useState } from "react";
import { Link, useParams, useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body } from "../../api/client.js";
import { localName, medicineName } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { BatchLink, LinkButton } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatDate } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import {
  isAbsent,
  isRecalled,
  isRestricted,
  READ_PROGRESS,
  type Recall,
  scopeOf,
  useProgress,
  useRecall,
} from "./api.js";
import { BatchPatients, UnreceivedBatchPage } from "./batch_patients.js";
import { ClosingButtons, ClosingNotice } from "./closing.js";
import { isAffected, summariseOwn } from "./counts.js";
import { className, kindName, KindTag, recallName, useCauseNames } from "./labels.js";
import { LetterNotice } from "./letters/letter_notice.js";
import { MESSAGES as LETTERS } from "./letters/messages.js";
import { LostDispensings } from "./lost_dispensings.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";
import { ProgressCards } from "./progress.js";
import { mayListRecipients } from "./recipients.js";

/** One recall: the decision, the progress, and the patients to contact. */
export function RecallPage(): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const { product = "", lot } = useParams();
  const query = useRecall(scopeOf(product, lot));
  const user = useUser();
  if (isAbsent(query.error) && mayListRecipients(user)) return <UnreceivedBatchPage scope={scopeOf(product, lot)} />;
  const recall = query.isSuccess ? query.data : undefined;
  const title = recall
    ? t("title", { kind: kindName(t, recall.state, recall.order?.severity), name: recallName(recall, language) })
    : t("recalled");
  return (
    <Page
      title={title}
      parent={{ path: "/recalls", label: t("recalls") }}
      actions={recall && <Actions recall={recall} />}
    >
      <Loaded query={query}>{(loaded) => <Content recall={loaded} />}</Loaded>
    </Page>
  );
}

function Content({ recall }: { recall: Recall }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const language = useLanguage();
  const [params, setParams] = useSearchParams();
  const progress = useProgress(recall.scope);
  const own = progress.data && summariseOwn(progress.data, user.member);
  const hasSteps =
    isRestricted(recall.state) && user.may("post /v1/packs/quarantine") && (!own || own.open + own.unreached > 0);
  const overview = (
    <Flex vertical gap="middle">
      <Facts recall={recall} />
      {user.may(READ_PROGRESS) && (
        <Loaded query={progress}>{(loaded) => <ProgressCards recall={recall} progress={loaded} />}</Loaded>
      )}
    </Flex>
  );
  return (
    <>
      {hasSteps && (
        <Alert
          type={isRecalled(recall.state) ? "error" : "warning"}
          showIcon
          title={t(isRecalled(recall.state) ? "stepsRecall" : "stepsHold")}
        />
      )}
      {!isRestricted(recall.state) && (
        <Alert
          type="info"
          showIcon
          title={t("seeLetters")}
          action={
            <LinkButton size="small" to={paths.letters}>
              {t("tabLetters")}
            </LinkButton>
          }
        />
      )}
      {progress.data && <ClosingNotice progress={progress.data} />}
      {progress.data && <LostDispensings progress={progress.data} />}
      {!mayListRecipients(user) ? (
        overview
      ) : (
        <Tabs
          activeKey={params.get("tab") === "patients" ? "patients" : "overview"}
          onChange={(tab) => setParams({ tab })}
          destroyOnHidden
          items={[
            { key: "overview", label: t("overview"), children: overview },
            {
              key: "patients",
              label: t("patients"),
              children: (
                <BatchPatients
                  scope={recall.scope}
                  name={recallName(recall, language)}
                  hasLost={Boolean(own?.patients?.unknown)}
                />
              ),
            },
          ]}
        />
      )}
    </>
  );
}

function Facts({ recall: { scope, state, medicine, batch, order, letter } }: { recall: Recall }): ReactNode {
  const t = useMessages(MESSAGES);
  const letters = useMessages(LETTERS);
  const common = useMessages(COMMON);
  const [language, causeOf] = [useLanguage(), useCauseNames()];
  const facts: [string, ReactNode][] = [
    [
      common("medicine"),
      <Link key="medicine" to={paths.medicine(scope.product)}>
        {medicineName(medicine, language)}
      </Link>,
    ],
    [
      common("batch"),
      batch ? <BatchLink product={scope.product} lot={batch.lot} printed={batch.printed_lot} /> : t("allBatches"),
    ],
    [common("expiry"), batch?.expiry],
    [t("kind"), <KindTag key="kind" state={state} />],
    [t("class"), order && isRecalled(state) && className(t, order.severity)],
    [
      isRecalled(state) ? t("cause") : common("reason"),
      order && (order.cause || order.reason ? causeOf(order) : t("notStated")),
    ],
    [t("issuer"), order?.issuer && localName(order.issuer, language)],
    [t("issued"), order && formatDate(order.timeMs)],
    [letters("reference"), printable(letter?.letter.reference ?? "")],
  ];
  return (
    <Card size="small">
      <Descriptions
        className={letter ? "spaced" : ""}
        size="small"
        layout="vertical"
        colon={false}
        column={{ xs: 2, sm: 2, md: 4, lg: 4, xl: 4, xxl: 4 }}
        items={facts.filter(([, value]) => Boolean(value)).map(([label, children]) => ({ label, children }))}
      />
      {letter && <LetterNotice details={letter} />}
    </Card>
  );
}

function Actions({ recall }: { recall: Recall }): ReactNode {
  const [t, form] = [useMessages(MESSAGES), useMessages(FORM_MESSAGES)];
  const user = useUser();
  const [dialog, setDialog] = useState<Ending>();
  const { scope, state, measures } = recall;
  const progress = useProgress(scope).data;
  const hasWork = isRestricted(state) && (!progress || isAffected(summariseOwn(progress, user.member)));
  const query = new URLSearchParams({ ...scope }).toString();
  const close = (): void => setDialog(undefined);
  return (
    <>
      {measures.includes("recall") && (
        <LinkButton to={paths.newRecall(scope.product, scope.lot)}>
          {isRestricted(state) ? form("escalate") : t("newRecall")}
        </LinkButton>
      )}
      {ENDINGS.filter((ending) => measures.includes(ending)).map((ending) => (
        <Button key={ending} onClick={() => setDialog(ending)}>
          {form(endingLabel(ending, state))}
        </Button>
      ))}
      {progress && <ClosingButtons progress={progress} />}
      {hasWork && user.may("post /v1/packs/return") && (
        <LinkButton to={`/recalls/return?${query}`}>{t("returnPacks")}</LinkButton>
      )}
      {hasWork && user.may("post /v1/packs/quarantine") && (
        <LinkButton type="primary" to={`/recalls/quarantine?${query}`}>
          {t("quarantinePacks")}
        </LinkButton>
      )}
      {dialog && <EndDialog recall={recall} ending={dialog} onClose={close} />}
    </>
  );
}

const ENDINGS = ["lift", "unlock", "release-quarantine"] as const;

type Ending = (typeof ENDINGS)[number];

function endingLabel(ending: Ending, state: string): keyof typeof FORM_MESSAGES {
  if (ending === "lift") return state === "withdrawn" ? "liftWithdrawal" : "liftRecall";
  return ending === "unlock" ? "unlock" : "release";
}

function EndDialog({ recall, ending, onClose }: { recall: Recall; ending: Ending; onClose: () => void }): ReactNode {
  const [t, common, language] = [useMessages(FORM_MESSAGES), useMessages(COMMON), useLanguage()];
  const label = t(endingLabel(ending, recall.state));
  const end = ({ reason }: { reason: number }): Promise<unknown> =>
    body(api.POST("/v1/recalls", { body: { ...recall.scope, measure: ending, reason } }));
  return (
    <FormDialog title={label} submitLabel={label} success={t("recorded")} onSubmit={end} onClose={onClose}>
      <p>
        <strong>{recallName(recall, language)}</strong>
      </p>
      <p>{t(ending !== "release-quarantine" && recall.batch ? "toQuarantine" : "toUse")}</p>
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true }]}>
        <Select
          options={[
            { value: 5, label: t("reason5") },
            { value: 6, label: t("reason6") },
          ]}
        />
      </Form.Item>
    </FormDialog>
  );
}
