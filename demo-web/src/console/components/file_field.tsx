import type { ReactNode } from "react";

/** Chooses one file, inside `Form.Item`. */
export function FileField({
  id,
  accept,
  onChange,
}: {
  id?: string;
  accept?: string;
  onChange?: (file: File | undefined) => void;
}): ReactNode {
  return <input id={id} type="file" accept={accept} onChange={({ target }) => onChange?.(target.files?.[0])} />;
}
