import { DeleteOutlined, PlusOutlined } from "@ant-design/icons";
import { useMutation } from "@tanstack/react-query";
import { App, Button, Card, Col, Flex, Form, Input, InputNumber, Radio, Row, Select } from "antd";
import { type ReactNode, useRef } from "react";
import { useNavigate, useSearchParams } from "react-router";
import { api, body, type Schema } from "../../api/client.js";
import { objectionsOf, type Override, overrideHeaders } from "../../api/override.js";
import { useMembers } from "../../api/queries.js";
import { useStored } from "../../auth/stored.js";
import { useUser } from "../../auth/user.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { MemberSelect } from "../../components/fields.js";
import { OverrideOffer } from "../../components/override_offer.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { useScanner } from "../../scanner/scanner.js";
import { playSound } from "../../scanner/sounds.js";
import { orderNumber, PRICE_PATTERN } from "./api.js";
import { MESSAGES } from "./messages.js";
import { ProductSelect } from "./product_select.js";

interface LineValues {
  product?: string;
  name?: string;
  quantity?: number;
  price?: string;
}

interface OrderValues {
  isOutside?: boolean;
  member?: number;
  supplier?: string;
  number?: string;
  deliveryDate?: string;
  currency: string;
  lines: LineValues[];
}

const EMPTY: OrderValues = { currency: "CNY", lines: [] };
const CURRENCIES = ["CNY", "HKD", "USD", "EUR", "GBP", "JPY"].map((value) => ({ value }));

/** The form for a new order. An unfinished order is still there when the user comes back. */
export function NewOrder(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [navigate, { message }, [form]] = [useNavigate(), App.useApp(), Form.useForm<OrderValues>()];
  const [draft, setDraft] = useStored("order", EMPTY);
  const product = useSearchParams()[0].get("product");
  const [{ member: own }, members] = [useUser(), useMembers()];
  const isSeller = ({ member, roles }: Schema<"Member">): boolean =>
    member !== own && roles.some((role) => role !== "regulator");
  const isOutside = draft.isOutside ?? members.data?.some(isSeller) === false;
  const save = (): void => {
    setDraft(() => form.getFieldsValue(true) as OrderValues);
    // Contracts objected to the earlier order, so an override must not cover the changed one.
    if (isRefused) place.reset();
  };
  const leave = (path: string): void => {
    setDraft(() => EMPTY);
    void navigate(path, { replace: true });
  };
  const isSending = useRef(false);
  const place = useMutation({
    mutationFn: ({ values, override }: { values: OrderValues; override?: Override }) =>
      body(api.POST("/v1/purchase-orders", { headers: overrideHeaders(override), body: toRequest(values, isOutside) })),
    onSuccess: (order) => {
      const number = orderNumber(order);
      void (order.is_sent ? message.success(t("placed", { number })) : message.info(t("saved", { number })));
      leave(paths.order(order.id));
    },
    onError: () => (isSending.current = false),
  });
  const [isRefused, sent] = [objectionsOf(place.error).length > 0, place.variables];
  const send = (order: { values: OrderValues; override?: Override }): void => {
    if (!isSending.current) place.mutate(order);
    isSending.current = true;
  };
  useScanner(() => {
    playSound("refusal");
    void message.warning(t("noScanHere"));
  });
  const required = [{ required: true, message: t("supplierRequired") }];
  return (
    <Page title={t("newOrder")} parent={{ path: "/orders", label: t("orders") }}>
      <Form
        form={form}
        name="order"
        layout="vertical"
        initialValues={{ ...draft, lines: initialLines(draft, product) }}
        onValuesChange={save}
        onFinish={(values) => send({ values })}
        scrollToFirstError
      >
        <Flex vertical gap="middle">
          <Card size="small" title={<h2>{common("supplier")}</h2>}>
            <Radio.Group
              className="spaced"
              aria-label={t("supplierKind")}
              value={isOutside}
              options={[
                { value: false, label: t("memberSupplier") },
                { value: true, label: t("outsideSupplier") },
              ]}
              onChange={({ target }) => (form.setFieldValue("isOutside", target.value), save())}
            />
            <Row gutter={16}>
              <Col xs={24} md={9}>
                {isOutside ? (
                  <Form.Item
                    key="name"
                    name="supplier"
                    label={common("supplier")}
                    extra={t("outsideHint")}
                    rules={required}
                  >
                    <Input maxLength={100} />
                  </Form.Item>
                ) : (
                  <Form.Item key="member" name="member" label={common("supplier")} rules={required}>
                    <MemberSelect filter={isSeller} />
                  </Form.Item>
                )}
              </Col>
              <Col xs={24} md={6}>
                <Form.Item
                  name="deliveryDate"
                  label={t("deliveryDate")}
                  extra={t("deliveryDateHint")}
                  rules={[{ pattern: /^\d{4}-\d{2}-\d{2}$/, message: t("dateFormat") }]}
                >
                  <Input placeholder="2030-06-30" autoComplete="off" />
                </Form.Item>
              </Col>
              <Col xs={16} md={5}>
                <Form.Item name="number" label={t("number")}>
                  <Input maxLength={40} placeholder={t("generated")} />
                </Form.Item>
              </Col>
              <Col xs={8} md={4}>
                <Form.Item name="currency" label={t("currency")}>
                  <Select options={CURRENCIES} />
                </Form.Item>
              </Col>
            </Row>
          </Card>
          <Card size="small" title={<h2>{t("lines")}</h2>}>
            <LineFields onChange={save} />
          </Card>
          {isRefused && sent ? (
            <OverrideOffer
              objections={objectionsOf(place.error, sent.override?.objections)}
              scope={t("overrideScope")}
              reason={sent.override?.reason}
              onOverride={(override) => send({ ...sent, override })}
            />
          ) : (
            <ErrorAlert error={place.error} />
          )}
          <Flex justify="end" gap="small">
            <Button disabled={place.isPending} onClick={() => leave("/orders")}>
              {t("discard")}
            </Button>
            <Button type="primary" loading={place.isPending} onClick={() => form.submit()}>
              {t(isOutside ? "saveOrder" : "place")}
            </Button>
          </Flex>
        </Flex>
      </Form>
    </Page>
  );
}

function LineFields({ onChange }: { onChange: () => void }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const form = Form.useFormInstance<OrderValues>();
  const unique = (_: unknown, product: string | undefined): Promise<void> => {
    const lines = form.getFieldValue("lines") as LineValues[];
    return product && lines.filter((line) => line.product === product).length > 1
      ? Promise.reject(new Error(t("productTwice")))
      : Promise.resolve();
  };
  return (
    <Form.List name="lines">
      {(fields, { add, remove }) => (
        <>
          {fields.map(({ key, name }) => (
            <Row key={key} gutter={16}>
              <Col xs={24} md={7}>
                <Form.Item
                  name={[name, "product"]}
                  label={common("medicine")}
                  rules={[{ required: true, message: t("productRequired") }, { validator: unique }]}
                >
                  <ProductSelect onName={(text) => (form.setFieldValue(["lines", name, "name"], text), onChange())} />
                </Form.Item>
              </Col>
              <Col xs={24} md={6}>
                <Form.Item name={[name, "name"]} label={t("productName")}>
                  <Input maxLength={100} />
                </Form.Item>
              </Col>
              <Col xs={10} md={4}>
                <Form.Item
                  name={[name, "quantity"]}
                  label={t("packs")}
                  rules={[{ required: true, type: "integer", min: 1, message: t("wholePacks") }]}
                >
                  <InputNumber style={{ width: "100%" }} />
                </Form.Item>
              </Col>
              <Col xs={10} md={5}>
                <Form.Item
                  name={[name, "price"]}
                  label={t("price")}
                  rules={[{ pattern: PRICE_PATTERN, message: t("priceFormat") }]}
                >
                  <Input inputMode="decimal" placeholder={t("optional")} />
                </Form.Item>
              </Col>
              <Col xs={4} md={2}>
                <Button
                  style={{ marginTop: 30 }}
                  type="text"
                  icon={<DeleteOutlined />}
                  aria-label={t("removeLine", { number: name + 1 })}
                  disabled={fields.length === 1}
                  onClick={() => remove(name)}
                />
              </Col>
            </Row>
          ))}
          <Button icon={<PlusOutlined aria-hidden />} onClick={() => add({})}>
            {t("addLine")}
          </Button>
        </>
      )}
    </Form.List>
  );
}

/** Adds the product from the address to the unfinished order. */
function initialLines({ lines }: OrderValues, product: string | null): LineValues[] {
  if (product && !lines.some((line) => line.product === product))
    return [...lines.filter((line) => line.product), { product }];
  return lines.length > 0 ? lines : [{}];
}

function toRequest(
  { member, supplier, number, deliveryDate, currency, lines }: OrderValues,
  isOutside: boolean,
): Schema<"NewOrder"> {
  return {
    supplier: isOutside ? { name: supplier?.trim() ?? "" } : { member: member ?? null },
    number: number?.trim() || null,
    delivery_date: deliveryDate || null,
    currency: lines.some(({ price }) => price) ? currency : null,
    lines: lines.map(({ product = "", quantity = 0, name, price }) => ({
      product,
      quantity,
      name: name?.trim() || null,
      price: price || null,
    })),
  };
}
