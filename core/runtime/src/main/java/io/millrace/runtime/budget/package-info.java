/// Bounds the state that clients can create, and attributes it to its creators.
///
/// **All client state shares one limit,** because fixed shares would refuse loads that fit.
/// Coordinator records name a large creator in a tagged field, which Kafka ignores; otherwise each
/// restart would give it the remaining space.
///
/// **Small owners have a guarantee that is independent of the free space,** because several large
/// owners or a shrinking limit leave none. The n-th largest owner may hold 1/n of it. A fixed
/// amount for each would not bound the heap, and a common pool would go to the first large owners.
@NullMarked
package io.millrace.runtime.budget;

import org.jspecify.annotations.NullMarked;
