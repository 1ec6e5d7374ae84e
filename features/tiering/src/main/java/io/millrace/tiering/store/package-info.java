/// Where remote segments lie: what every store does, whether it is a folder, S3 or a plugin.
@NullMarked
package io.millrace.tiering.store;

import org.jspecify.annotations.NullMarked;
