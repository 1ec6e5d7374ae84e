/// Connects cluster links to a broker.
@NullMarked
package io.millrace.server.feature.linking;

import org.jspecify.annotations.NullMarked;
