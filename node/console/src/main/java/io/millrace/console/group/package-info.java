/// Groups of consumers: how far behind, and why.
///
/// The reasons are the problems that the brokers' health checks report.
@NullMarked
package io.millrace.console.group;

import org.jspecify.annotations.NullMarked;
