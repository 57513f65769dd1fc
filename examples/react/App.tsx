"use client";
import { type ConnectOptions, MedProof } from "@medproof/verify";
import "@medproof/verify/elements/answer";
import type {} from "@medproof/verify/elements/jsx";
import "@medproof/verify/elements/saved";
import "@medproof/verify/elements/scanner";
import type { Scanned } from "@medproof/verify/elements/scanner";
import { SavedMedicines, type SavedStore } from "@medproof/verify/saved";
import { type ReactNode, useEffect, useState } from "react";

export function App({ register, store }: { register: ConnectOptions; store?: SavedStore }): ReactNode {
  const [saved, setSaved] = useState<SavedMedicines | null>();
  const [scanned, setScanned] = useState<Scanned>();
  useEffect(() => {
    MedProof.connect(register).then(
      (medproof) => setSaved(new SavedMedicines(medproof, store)),
      () => setSaved(null),
    );
  }, [register, store]);
  if (!saved) return <p>{saved === null ? "The check cannot start." : "Loading…"}</p>;
  return (
    <>
      <medproof-scanner medproof={saved.medproof} onscan={({ detail }) => setScanned(detail)} />
      <medproof-answer medproof={saved.medproof} saved={saved} {...scanned} />
      <h2>My medicines</h2>
      <medproof-saved saved={saved} onscan={({ detail }) => setScanned(detail)} />
    </>
  );
}
