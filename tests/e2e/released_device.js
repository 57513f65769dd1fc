// Copies a page's IndexedDB databases to and from JSON, for the devices in `tests/released`.

/** Returns every database of the page's origin. Bytes, big integers and `undefined` are tagged, since JSON lacks them. */
export const exportDatabases = (page) =>
  page.evaluate(async () => {
    const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const databases = [];
    for (const { name, version } of await indexedDB.databases()) {
      const database = await result(indexedDB.open(name));
      const stores = [];
      for (const storeName of database.objectStoreNames) {
        const store = database.transaction(storeName).objectStore(storeName);
        const [keys, values] = await Promise.all([result(store.getAllKeys()), result(store.getAll())]);
        stores.push({ name: storeName, keyPath: store.keyPath, keys, values });
      }
      database.close();
      databases.push({ name, version, stores });
    }
    const tag = (_, value) => {
      if (value instanceof Uint8Array) return { $bytes: btoa(String.fromCharCode(...value)) };
      if (typeof value === "bigint") return { $bigint: String(value) };
      return value === undefined ? { $undefined: true } : value;
    };
    return JSON.parse(JSON.stringify(databases, tag));
  });

/** Creates exported databases with their versions, so that the page must run its own upgrades. None may exist yet. */
export const importDatabases = (page, databases) =>
  page.evaluate(async (databases) => {
    const untag = (value) => {
      if (value === null || typeof value !== "object") return value;
      if (Array.isArray(value)) return value.map(untag);
      if ("$bytes" in value) return Uint8Array.from(atob(value.$bytes), (letter) => letter.charCodeAt(0));
      if ("$bigint" in value) return BigInt(value.$bigint);
      if ("$undefined" in value) return undefined;
      return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, untag(field)]));
    };
    for (const { name, version, stores } of untag(databases)) {
      const opening = indexedDB.open(name, version);
      opening.onupgradeneeded = () => {
        for (const { name, keyPath, keys, values } of stores) {
          const store = opening.result.createObjectStore(name, { keyPath });
          values.forEach((value, index) => store.put(value, keyPath ? undefined : keys[index]));
        }
      };
      await new Promise((resolve, reject) => Object.assign(opening, { onsuccess: resolve, onerror: reject }));
      opening.result.close();
    }
  }, databases);

/** Returns the rows of an exported database's only store. */
export const rowsOf = (databases, name) => databases.find((database) => database.name === name)?.stores[0].values ?? [];
