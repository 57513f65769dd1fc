import { MedProof } from "@medproof/verify";
import "@medproof/verify/elements/answer";
import "@medproof/verify/elements/saved";
import "@medproof/verify/elements/scanner";
import { sample } from "@medproof/verify/sample";
import { SavedMedicines } from "@medproof/verify/saved";

const medproof = await MedProof.connect({ ...sample, language: navigator.language });
const saved = new SavedMedicines(medproof);
const answer = Object.assign(document.querySelector("medproof-answer"), { medproof, saved });
document.querySelector("medproof-scanner").medproof = medproof;
document.querySelector("medproof-saved").saved = saved;
document.addEventListener("scan", ({ detail }) => Object.assign(answer, detail));
