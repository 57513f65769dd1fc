import Foundation

/// API keys by the address of their node.
struct ApiKeys: CustomReflectable {
    private let keys: [(node: String, key: String)]

    /// An empty mirror, which hides the keys from `dump`.
    var customMirror: Mirror { Mirror(self, children: [:]) }

    init(_ keys: [URL: String]) {
        self.keys = keys.map { (baseUrl($0.key), $0.value.trimmingCharacters(in: .whitespacesAndNewlines)) }
    }

    /// Returns true if every key is well-formed and belongs to one of `nodes`.
    func areValid(for nodes: [URL]) -> Bool {
        keys.allSatisfy { isWellFormed($0.key) && nodes.map(baseUrl).contains($0.node) }
    }

    /// Returns the key of the node that serves `url`, unless it is malformed.
    func key(for url: URL) -> String? {
        keys.first { baseUrl(url).hasPrefix($0.node + "v1/") && isWellFormed($0.key) }?.key
    }
}

private func isWellFormed(_ key: String) -> Bool {
    !key.isEmpty && key.utf8.allSatisfy { (0x21...0x7E).contains($0) }
}

private func baseUrl(_ url: URL) -> String {
    let scheme = url.scheme?.lowercased() ?? ""
    let port = url.port ?? (scheme == "https" ? 443 : 80)
    let path = url.path.hasSuffix("/") ? url.path : url.path + "/"
    return "\(scheme)://\(url.host?.lowercased() ?? ""):\(port)\(path)"
}
