// The stock and the patients that a temperature alert is about.

import { Button, Card, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import { useUser } from "../../auth/user.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import type { Alert } from "../alerts/api.js";
import { RecipientList } from "../recalls/recipient_list.js";
import type { SheetHead } from "../recalls/recipient_sheet.js";
import { mayListRecipients } from "../recalls/recipients.js";
import { useLocationNames } from "../stock/queries.js";
import { StockTable } from "./findings.js";
import { MESSAGES } from "./messages.js";
import { formatPeriod } from "./series.js";

/** Shows the findings at the time of the import. Patients are loaded on request, because each read is logged. */
export function TemperatureDetails({ alert: { id, details } }: { alert: Alert }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const mayList = mayListRecipients(useUser());
  const locationName = useLocationNames();
  const [isListed, setListed] = useState(false);
  const { location, range, stock = [] } = details;
  const sheet: SheetHead = {
    title: t("patientSheet"),
    facts: [
      [common("location"), location && locationName(location.ward)],
      [common("time"), range && formatPeriod(t, range)],
    ],
  };
  return (
    <>
      <Card
        size="small"
        title={<h2>{location ? locationName(location.ward) : t("items")}</h2>}
        extra={<Link to="/temperature">{t("toAssess")}</Link>}
      >
        <p>{range && formatPeriod(t, range)}</p>
        <StockTable stock={stock} />
      </Card>
      <Card size="small" title={<h2>{t("patients")}</h2>}>
        <Flex vertical gap="small">
          <span className="secondary">{t(mayList ? "patientsHint" : "patientsHidden")}</span>
          {mayList && !isListed && (
            <div>
              <Button onClick={() => setListed(true)}>{t("listPatients")}</Button>
            </div>
          )}
          {isListed && <RecipientList subject={{ alert: id }} sheet={sheet} />}
        </Flex>
      </Card>
    </>
  );
}
