import { Form, Select } from "antd";
import type { ReactNode } from "react";
import { useWards } from "../../api/queries.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { useLocationNames } from "./queries.js";

/** The form field `location`: a ward's site number, or empty for the store. */
export function LocationField(): ReactNode {
  const common = useMessages(COMMON);
  const locationName = useLocationNames();
  const { data: wards = [], error } = useWards();
  if (wards.length === 0) return <ErrorAlert error={error} />;
  const options = [null, ...wards.map(({ site }) => site)].map((site) => ({
    value: String(site ?? ""),
    label: locationName(site),
  }));
  return (
    <Form.Item name="location" label={common("location")}>
      <Select options={options} showSearch={{ optionFilterProp: "label" }} />
    </Form.Item>
  );
}
