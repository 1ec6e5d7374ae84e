/// The APIs that only the active controller can answer, and the ways by which brokers and
/// administrators reach it.
///
/// Each API is a [io.millrace.server.api.controller.ControllerCall] around Kafka's `Controller`: it
/// checks the request as `kafka.server.ControllerApis` does (duplicates, authorization, names and
/// ids), asks the controller and shapes the answer. The same calls serve the controller's listener
/// ([io.millrace.server.api.controller.ControllerHandler]) and this node's own broker
/// ([io.millrace.server.api.controller.ControllerForwarder]).
///
/// Called on connection loops; the controller completes on its own thread. No state.
@NullMarked
package io.millrace.server.api.controller;

import org.jspecify.annotations.NullMarked;
