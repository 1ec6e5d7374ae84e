/// The configuration of other clusters, and a client for them.
@NullMarked
package io.millrace.linking.remote;

import org.jspecify.annotations.NullMarked;
