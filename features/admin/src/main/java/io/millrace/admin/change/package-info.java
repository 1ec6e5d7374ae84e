/// The review of changes that can lose data. The rules are pure functions of a change and its
/// facts. Brokers run them for every front end; the command runs them for brokers that cannot.
@NullMarked
package io.millrace.admin.change;

import org.jspecify.annotations.NullMarked;
