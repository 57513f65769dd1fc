// `/playground/` opens the manual's playground with this node's proofs.

import { catalogueOf } from "@medproof/verify/ui/language.js";
import { preferred } from "../shared/preferred.js";

location.replace(`../manual/${catalogueOf(preferred()) === "en" ? "" : "zh/"}?node#playground`);
