import "../shared/page.css";
import "../shared/hospital/hospital.css";
import "@medproof/verify/ui/answer/answer.css";
import "../shared/theme.css";
import "./my.css";
import { preferred } from "../shared/preferred.js";
import { Page } from "./page.js";

void new Page(preferred()).begin();
