/** Returns a function that runs `work` in one transaction on a database's only store, and resolves when that has committed. */
export function objectStore(databaseName: string, storeName: string) {
  return async <T>(mode: IDBTransactionMode, work: (store: IDBObjectStore) => Promise<T>): Promise<T> => {
    const opening = indexedDB.open(databaseName, 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore(storeName, { keyPath: "id" });
    const database = await finished(opening);
    try {
      const transaction = database.transaction(storeName, mode);
      const [result] = await Promise.all([work(transaction.objectStore(storeName)), ended(transaction)]);
      return result;
    } finally {
      database.close();
    }
  };
}

/** Waits for the commit, which fails if the browser has no room. */
function ended(transaction: IDBTransaction): Promise<void> {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    transaction.onabort = () => reject(transaction.error);
  });
}

/** Waits for a request's result. */
export function finished<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
    // A check in the background holds the database only until its transaction ends.
    if (request instanceof IDBOpenDBRequest)
      request.onblocked = () => setTimeout(() => reject(new Error("another window is in the way")), BLOCKED_TIMEOUT_MS);
  });
}

const BLOCKED_TIMEOUT_MS = 10_000;
