/// Clients of ill will beside the load: what they send, and how fast. They connect to the loopback
/// address only.
@NullMarked
package io.millrace.benchmark.hostile;

import org.jspecify.annotations.NullMarked;
