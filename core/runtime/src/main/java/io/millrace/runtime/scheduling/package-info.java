/// Fair sharing of a thread's time. Data-plane dialect: nothing is allocated unless work queues.
@NullMarked
package io.millrace.runtime.scheduling;

import org.jspecify.annotations.NullMarked;
