// The patient tests in WebKit, the engine of Safari. `cargo xtask test webkit` runs them.

import { patientSuite } from "./patient_suite.js";
import { launchWebKit, WEBKIT_MISSING } from "./webkit.js";

patientSuite("WebKit", launchWebKit, WEBKIT_MISSING);
