package io.millrace.network.http;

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

  public static final Limits USUAL =
      new Limits(
          256, 64, 16 << 10, 16 << 10, 4 << 10, 2 << 20, 16 << 20, 48, 20_000, 90_000, 30_000,
          60_000);
}
