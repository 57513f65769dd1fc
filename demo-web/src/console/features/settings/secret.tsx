// Passwords, badges and API keys, which the node shows only once.

import "./secret.css";
import { Alert, Button, Flex, Modal, QRCode, Typography } from "antd";
import { createContext, type ReactNode, useContext, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { Code } from "../../components/display.js";
import { useMessages } from "../../i18n/messages.js";
import { useScanner } from "../../scanner/scanner.js";
import { playSound } from "../../scanner/sounds.js";
import { MESSAGES } from "./messages.js";

/** A new secret and the name of its owner. */
export interface Secret {
  kind: "password" | "badge" | "key";
  name: string;
  value: string;
}

const SecretContext = createContext<[Secret | undefined, (secret: Secret | undefined) => void]>([
  undefined,
  () => undefined,
]);

/** Keeps a secret until it is dismissed. It must outlast a login, because issuing one's own badge ends the session. */
export function SecretProvider({ children }: { children: ReactNode }): ReactNode {
  return <SecretContext value={useState<Secret>()}>{children}</SecretContext>;
}

/** Returns the function that shows a secret. */
export const useShowSecret = (): ((secret: Secret) => void) => useContext(SecretContext)[1];

/** Shows the current secret, if there is one. */
export function CurrentSecret(): ReactNode {
  const [secret, setSecret] = useContext(SecretContext);
  return secret && <SecretDialog secret={secret} onClose={() => setSecret(undefined)} />;
}

function SecretDialog({ secret: { kind, name, value }, onClose }: { secret: Secret; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, memberName] = [useUser(), useMemberNames()];
  // Trying out the printed badge must not search for its code.
  useScanner((scan) => playSound(scan === value ? "success" : "refusal"), "dialog");
  const footer = [
    kind !== "key" && (
      <Button key="print" onClick={() => print()}>
        {t("print")}
      </Button>
    ),
    <Button key="done" type="primary" onClick={onClose}>
      {t("done")}
    </Button>,
  ];
  return (
    <Modal
      open
      rootClassName="secret-dialog"
      title={t(kind)}
      footer={footer}
      closable={false}
      keyboard={false}
      mask={{ closable: false }}
    >
      <Alert className="spaced" type="warning" showIcon title={t(`${kind}Hint`, { name: printable(name) })} />
      <Flex vertical align="center" gap="small" className={`secret secret-${kind}`}>
        <span className="secondary">{memberName(user.member)}</span>
        <strong>{printable(name)}</strong>
        {kind === "badge" ? (
          <QRCode
            type="svg"
            size={176}
            marginSize={4}
            bgColor="#fff"
            color="#000"
            bordered={false}
            value={value}
            aria-label={t("badge")}
          />
        ) : (
          <Typography.Text copyable={{ text: value }}>
            <Code>{value}</Code>
          </Typography.Text>
        )}
      </Flex>
    </Modal>
  );
}
