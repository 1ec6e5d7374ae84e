/// Client connections on Kafka's protocol: framing, request memory, limits and quotas.
@NullMarked
package io.millrace.network;

import org.jspecify.annotations.NullMarked;
