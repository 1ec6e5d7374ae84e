/// Connects share groups to a broker.
@NullMarked
package io.millrace.sharing.feature;

import org.jspecify.annotations.NullMarked;
