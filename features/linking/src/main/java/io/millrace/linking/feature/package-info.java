/// Connects cluster links to a broker.
@NullMarked
package io.millrace.linking.feature;

import org.jspecify.annotations.NullMarked;
