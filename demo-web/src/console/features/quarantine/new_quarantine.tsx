import { useMutation } from "@tanstack/react-query";
import { Button, Card, Flex, Form, Select } from "antd";
import type { ReactNode } from "react";
import { api, body } from "../../api/client.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { acceptedCodes, actOnItems, ItemOutcomes } from "../../components/item_outcomes.js";
import { Page } from "../../components/page.js";
import { ScanList, useScanList } from "../../components/scan_list.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES, REASONS } from "./messages.js";

/** The reasons for a hold, in the order in which docs/events.md numbers them from 1. */
const NUMBERED_REASONS = [
  "quality",
  "suspected-falsification",
  "damaged",
  "documents",
  "recall-expected",
  "temperature",
  "inspection",
] as const;

/** Puts scanned packs and cases into quarantine, with a reason. */
export function NewQuarantine(): ReactNode {
  const [t, common, reasonOf] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(REASONS)];
  const list = useScanList("quarantine", { isLookup: true });
  const quarantine = useMutation({
    mutationFn: (query: { reason: string }) =>
      actOnItems(list.ordered, (codes) => body(api.POST("/v1/packs/quarantine", { params: { query }, body: codes }))),
    onSuccess: (outcomes) => list.remove(acceptedCodes(outcomes)),
  });
  return (
    <Page title={t("quarantinePacks")} parent={{ path: "/quarantine", label: t("quarantine") }}>
      <Card size="small">
        <Flex vertical gap="middle">
          <ScanList list={list} />
          <ErrorAlert error={quarantine.error} />
          <Form name="quarantine" onFinish={quarantine.mutate}>
            <Flex justify="end" gap="small" wrap>
              <Form.Item name="reason" label={common("reason")} rules={[{ required: true }]}>
                <Select
                  style={{ width: 220 }}
                  options={NUMBERED_REASONS.map((reason, index) => ({
                    value: String(index + 1),
                    label: reasonOf(reason),
                  }))}
                />
              </Form.Item>
              <Button
                type="primary"
                htmlType="submit"
                disabled={list.items.length === 0}
                loading={quarantine.isPending}
              >
                {t("quarantineCount", { count: list.items.length })}
              </Button>
            </Flex>
          </Form>
        </Flex>
      </Card>
      {quarantine.data && (
        <Card size="small">
          <ItemOutcomes outcomes={quarantine.data} title={t("quarantinePacks")} />
        </Card>
      )}
    </Page>
  );
}
