import { useMutation } from "@tanstack/react-query";
import { Alert, Button, Flex, Modal, QRCode, Skeleton, Typography } from "antd";
import dayjs from "dayjs";
import { type ReactNode, useEffect, useState } from "react";
import { Code } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { type Patient, patientName } from "./api.js";
import { type Invitation, invitePatient } from "./changes.js";
import { MESSAGES } from "./messages.js";

/** Creates and shows a one-time code that opens the patient's records on their phone. */
export function InviteDialog({ patient, onClose }: { patient: Patient; onClose: () => void }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const {
    mutate: invite,
    data,
    error,
    isPending,
  } = useMutation({ mutationFn: () => invitePatient(patient.id), gcTime: 0, meta: { skipReload: true } });
  useEffect(() => invite(), [invite]);
  const footer = [
    <Button key="again" disabled={isPending} onClick={() => invite()}>
      {t("inviteAgain")}
    </Button>,
    <Button key="close" type="primary" onClick={onClose}>
      {common("close")}
    </Button>,
  ];
  return (
    <Modal open title={t("invite")} footer={footer} closable={false} onCancel={onClose}>
      <Flex vertical gap="middle" aria-busy={isPending}>
        <Alert type="warning" showIcon title={t("inviteWho", { name: patientName(patient) })} />
        <ErrorAlert error={error} />
        {isPending && <Skeleton title={false} />}
        {data && <InvitationCode key={data.code} invitation={data} />}
      </Flex>
    </Modal>
  );
}

function InvitationCode({ invitation: { code, until_ms: untilMs } }: { invitation: Invitation }): ReactNode {
  const t = useMessages(MESSAGES);
  const [isExpired, setExpired] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setExpired(true), untilMs - Date.now());
    return () => clearTimeout(timer);
  }, [untilMs]);
  if (isExpired) return <Alert type="info" showIcon title={t("inviteExpired")} />;
  const address = `${location.origin}/my/`;
  const link = `${address}#code=${code}`;
  return (
    <Flex vertical align="center" gap="small">
      <QRCode
        type="svg"
        size={240}
        marginSize={4}
        bgColor="#fff"
        color="#000"
        bordered={false}
        value={link}
        aria-label={t("inviteQr")}
      />
      <span>{t("inviteScan", { time: dayjs(untilMs).format("HH:mm") })}</span>
      <span className="secondary">{t("inviteType", { address })}</span>
      <Typography.Text strong copyable={{ text: link, tooltips: [t("inviteCopy"), t("inviteCopied")] }}>
        <Code>{code.replace(/(.{4})(?=.)/g, "$1 ")}</Code>
      </Typography.Text>
    </Flex>
  );
}
