/// Tiered storage with a real S3 server and with a real plugin.
@NullMarked
package io.millrace.acceptance.tier;

import org.jspecify.annotations.NullMarked;
