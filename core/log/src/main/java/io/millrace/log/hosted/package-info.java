/// What background work knows of a log: the directory that it lies in, and the owner that holds its
/// lock.
@NullMarked
package io.millrace.log.hosted;

import org.jspecify.annotations.NullMarked;
