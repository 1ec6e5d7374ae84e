/// Authentication and authorization: who a client is (TLS, SASL mechanisms), and what it may do
/// (ACLs).
///
/// [io.millrace.security.Authentication] decides who is at the other end of a connection; each
/// request carries it as its [io.millrace.security.Caller]. Handlers ask
/// [io.millrace.security.Authorization] for its rights before they tell or do anything.
///
/// Used by the request path and all handlers; knows neither.
@NullMarked
package io.millrace.security;

import org.jspecify.annotations.NullMarked;
