/// The stores of production: a folder, S3 and Kafka's plugins. A shell, which blocks on threads of
/// its own.
@NullMarked
package io.millrace.tiering.store.real;

import org.jspecify.annotations.NullMarked;
