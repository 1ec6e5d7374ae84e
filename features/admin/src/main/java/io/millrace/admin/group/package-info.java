/// Consumer lag, offset resets and group deletion. Rules are pure functions of snapshots.
@NullMarked
package io.millrace.admin.group;

import org.jspecify.annotations.NullMarked;
