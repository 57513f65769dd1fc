// The note, place and photo of a patient's report. The node logs each access to them.

import { useQuery } from "@tanstack/react-query";
import { Button, Card, Descriptions, Flex } from "antd";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, Refusal, request, type Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { formatDate } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

type Parts = Schema<"ReportDetails"> & { photo: Blob | undefined };

async function loadParts(id: string): Promise<Parts | "restricted" | "notStored"> {
  try {
    const details = await body(api.GET("/v1/reports/{id}", { params: { path: { id } } }));
    const photo = details.has_photo
      ? await request(`/v1/reports/${encodeURIComponent(id)}/photo`, { headers: { accept: "image/jpeg" } })
      : undefined;
    return { ...details, photo: photo && new Blob([await photo.arrayBuffer()], { type: "image/jpeg" }) };
  } catch (error) {
    if (error instanceof Refusal && error.status === 403) return "restricted";
    if (error instanceof Refusal && error.status === 404) return "notStored";
    throw error;
  }
}

/** Shows the private parts to staff who may read them, and lets them erase them. */
export function ReportDetails({ id }: { id: string }): ReactNode {
  const [t, common, user] = [useMessages(MESSAGES), useMessages(COMMON), useUser()];
  const [step, setStep] = useState<"shown" | "erasing" | "erased">("shown");
  const query = useQuery({
    queryKey: ["report", id],
    queryFn: () => (user.may("get /v1/reports/{id}") ? loadParts(id) : ("restricted" as const)),
    gcTime: 0,
  });
  const erase = async (): Promise<void> => {
    await api.DELETE("/v1/reports/{id}", { params: { path: { id } } });
    setStep("erased");
  };
  const show = ({ note, place, photo, erase_at_ms: eraseAt }: Parts): ReactNode => (
    <Flex vertical gap="small" align="start">
      <Descriptions
        size="small"
        column={1}
        styles={{ content: { whiteSpace: "pre-wrap", overflowWrap: "anywhere" } }}
        items={[
          { label: common("note"), children: printable(note ?? "") },
          { label: t("place"), children: printable(place ?? "") },
        ].filter(({ children }) => children)}
      />
      {photo && <Photo photo={photo} alt={t("photo")} />}
      <span className="secondary">{t("unverified", { date: formatDate(eraseAt) })}</span>
      <Button danger onClick={() => setStep("erasing")}>
        {t("erase")}
      </Button>
    </Flex>
  );
  return (
    <Card size="small" title={<h2>{t("privateParts")}</h2>}>
      {step === "erased" ? (
        <span role="status">{t("erased")}</span>
      ) : (
        <Loaded query={query}>{(parts) => (typeof parts === "string" ? t(parts) : show(parts))}</Loaded>
      )}
      {step === "erasing" && (
        <FormDialog
          title={t("erase")}
          submitLabel={t("erase")}
          isDangerous
          onSubmit={erase}
          onClose={() => setStep((current) => (current === "erasing" ? "shown" : current))}
        >
          <p>{t("eraseDetail")}</p>
        </FormDialog>
      )}
    </Card>
  );
}

function Photo({ photo, alt }: { photo: Blob; alt: string }): ReactNode {
  const image = useRef<HTMLImageElement>(null);
  useEffect(() => {
    const url = URL.createObjectURL(photo);
    image.current?.setAttribute("src", url);
    return () => URL.revokeObjectURL(url);
  }, [photo]);
  return <img ref={image} alt={alt} style={{ maxWidth: "100%", maxHeight: 560 }} />;
}
