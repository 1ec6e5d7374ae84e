/// Health checks: pure functions from a [HealthSnapshot] to a [Diagnosis]. The command line, the
/// console and the management API differ only in how they collect the snapshot.
@NullMarked
package io.millrace.admin.health;

import org.jspecify.annotations.NullMarked;
