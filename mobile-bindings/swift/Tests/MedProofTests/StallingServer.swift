import Foundation
import XCTest

/// A loopback server that sends the start of a response, and then waits until the client hangs up.
struct StallingServer {
    let url: URL
    let asked = XCTestExpectation(description: "a request arrived")
    let closed = XCTestExpectation(description: "the client closed the connection")

    init(response: String) throws {
        try self.init(connections: 1) { _, _ in response }
    }

    /// Serves connections one after the other. `respond` gets the index and the text of each request.
    init(connections: Int, respond: @escaping @Sendable (Int, String) -> String) throws {
        asked.expectedFulfillmentCount = connections
        closed.expectedFulfillmentCount = connections
        let streamSocket: Int32 = 1
        let listener = socket(AF_INET, streamSocket, 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = inet_addr("127.0.0.1")
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isListening = withUnsafeMutablePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(listener, $0, length) == 0 && listen(listener, 1) == 0 && getsockname(listener, $0, &length) == 0
            }
        }
        guard isListening else { throw POSIXError(.EADDRNOTAVAIL) }
        url = try XCTUnwrap(URL(string: "http://127.0.0.1:\(UInt16(bigEndian: address.sin_port))"))
        Thread.detachNewThread { [asked, closed] in
            for index in 0..<connections {
                let connection = accept(listener, nil, nil)
                if index == connections - 1 { close(listener) }
                var buffer = [UInt8](repeating: 0, count: 4_096)
                let count = read(connection, &buffer, buffer.count)
                let response = respond(index, String(decoding: buffer.prefix(max(count, 0)), as: UTF8.self))
                _ = write(connection, response, response.utf8.count)
                asked.fulfill()
                while read(connection, &buffer, buffer.count) > 0 {}
                close(connection)
                closed.fulfill()
            }
        }
    }
}
