/// A JUnit extension that runs a cluster for an application's tests, on Java 17 and later.
@NullMarked
package io.millrace.test;

import org.jspecify.annotations.NullMarked;
