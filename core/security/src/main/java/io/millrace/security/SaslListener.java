package io.millrace.security;

/// How clients sign in at one listener. Immutable, any thread.
///
/// @param mechanisms that a client may choose from
/// @param logins checks tokens where that may take long, off the connections' loops
/// @param failureDelayMs `connection.failed.authentication.delay.ms`: how long a refused client
///   waits for the answer, which makes guessing slow
/// @param maxTokenBytes `sasl.server.max.receive.size`: the largest request of a stranger
public record SaslListener(
    SaslMechanisms mechanisms, LoginQueue logins, int failureDelayMs, int maxTokenBytes) {}
