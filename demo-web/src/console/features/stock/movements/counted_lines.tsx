export { countedStockQuery } from "../queries.js";
