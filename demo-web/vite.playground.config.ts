import { ownPage } from "./own_page.ts";

export default ownPage("playground");
