/// The APIs of settings: of topics, brokers, groups and loggers, and clients' quotas.
///
/// A broker checks a change and forwards it to the controller. It changes its own loggers itself.
@NullMarked
package io.millrace.server.api.config;

import org.jspecify.annotations.NullMarked;
