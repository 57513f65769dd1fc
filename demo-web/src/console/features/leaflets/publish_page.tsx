import { useMutation } from "@tanstack/react-query";
import { Alert, Button, Flex, Form, Steps } from "antd";
import { type ReactNode, useState } from "react";
import { Navigate, useParams } from "react-router";
import { api, body } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { LeaveGuard } from "../../components/leave_guard.js";
import { Page } from "../../components/page.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { useLeaflets } from "./api.js";
import { MESSAGES, PUBLISH_MESSAGES } from "./messages.js";
import { ContentFields, ScopeFields } from "./publish_fields.js";
import { buildRequest, type LeafletValues } from "./request.js";
import { Review } from "./review.js";

/** The page that publishes a leaflet: a form, and then a preview to confirm. */
export function PublishPage(): ReactNode {
  const [t, words] = [useMessages(PUBLISH_MESSAGES), useMessages(MESSAGES)];
  const { product = "" } = useParams();
  const [query, nameOf] = [useLeaflets(product), useMedicineNames([product])];
  // The form is outside `Loaded`, so that a failed reload does not discard it.
  return (
    <Page title={words("publishLeaflet")} parent={{ path: paths.medicine(product), label: nameOf(product) }}>
      {query.data?.may_publish ? (
        <PublishSteps product={product} />
      ) : (
        <Loaded query={query}>{() => <Alert type="info" showIcon title={t("notAllowed")} />}</Loaded>
      )}
    </Page>
  );
}

function PublishSteps({ product }: { product: string }): ReactNode {
  const t = useMessages(PUBLISH_MESSAGES);
  const [form] = Form.useForm<LeafletValues>();
  const [state, setState] = useState<"empty" | "edited" | "published">("empty");
  const draft = useMutation({
    mutationFn: async (values: LeafletValues) => {
      const request = await buildRequest(product, values, t);
      return { request, preview: await body(api.POST("/v1/leaflets/preview", { body: request })) };
    },
    gcTime: 0,
    meta: { skipReload: true },
  });
  if (state === "published") return <Navigate replace to={paths.medicine(product)} />;
  const edit = (): void => {
    setState("edited");
    // A preview that is still on its way shows the earlier input.
    if (draft.isPending) draft.reset();
  };
  return (
    <>
      {state === "edited" && <LeaveGuard />}
      <Steps
        className="leaflet-steps"
        size="small"
        current={draft.data ? 1 : 0}
        items={[{ title: t("stepEnter") }, { title: t("stepReview") }]}
      />
      <Form
        form={form}
        name="leaflet"
        layout="vertical"
        hidden={draft.isSuccess}
        initialValues={INITIAL_VALUES}
        scrollToFirstError
        onValuesChange={edit}
        onFinish={(values) => draft.mutate(values)}
      >
        <Flex vertical gap="middle">
          <div className="leaflet-columns">
            <ContentFields />
            <ScopeFields product={product} />
          </div>
          <ErrorAlert error={draft.error} />
          <div>
            <Button type="primary" htmlType="submit" loading={draft.isPending}>
              {t("preview")}
            </Button>
          </div>
        </Flex>
      </Form>
      {draft.data && (
        <Review
          key={draft.submittedAt}
          {...draft.data}
          onBack={draft.reset}
          onRefresh={form.submit}
          onPublished={() => setState("published")}
        />
      )}
    </>
  );
}

const INITIAL_VALUES: LeafletValues = { isPasted: false, hasLots: false, isSafetyChange: false };
