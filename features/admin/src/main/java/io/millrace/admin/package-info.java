/// Management types, rules and client, shared by the command line, the console and the metrics.
///
/// Rules are pure functions over snapshots. The module has no HTTP, no option parsing and no node
/// state.
@NullMarked
package io.millrace.admin;

import org.jspecify.annotations.NullMarked;
