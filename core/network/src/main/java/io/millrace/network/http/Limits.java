package io.millrace.network.http;

import io.millrace.runtime.OpenFileShares;
import io.millrace.runtime.real.LocalFiles;

/// What browsers may take of the node at most.
///
/// @param connections in all
/// @param connectionsOfOne from one address
/// @param lineBytes of a request's first line; it holds cursors, which name every partition
/// @param headBytes of the headers behind it
/// @param signInBytes of the body of who has not signed in
/// @param bodyBytes of any other body
/// @param bodiesBytes of all bodies that are under way
/// @param calls that are answered at a time
/// @param requestMs until a request has arrived whole
/// @param idleMs until a connection without a request is closed
/// @param callMs until a call is interrupted that has not begun to answer
/// @param stallMs until a browser that takes nothing of its answer is given up
public record Limits(
    int connections,
    int connectionsOfOne,
    int lineBytes,
    int headBytes,
    int signInBytes,
    int bodyBytes,
    long bodiesBytes,
    int calls,
    long requestMs,
    long idleMs,
    long callMs,
    long stallMs) {

  public static final Limits USUAL = within(LocalFiles.disk().openFileLimit());

  /// Connections take file descriptors, and so do the Kafka clients of the console's calls.
  static Limits within(long openFileLimit) {
    int connections = new OpenFileShares(openFileLimit).httpConnections();
    return new Limits(
        connections,
        Math.min(64, connections / 2),
        16 << 10,
        16 << 10,
        4 << 10,
        2 << 20,
        16 << 20,
        Math.min(48, connections / 2),
        20_000,
        90_000,
        30_000,
        60_000);
  }
}
