/// Reports a broker's hanging, full and slow disks to the controller and to operators.
@NullMarked
package io.millrace.server.disk;

import org.jspecify.annotations.NullMarked;
