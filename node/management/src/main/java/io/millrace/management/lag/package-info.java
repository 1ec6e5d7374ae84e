/// Consumer lag. Each broker's [LagService] measures the groups that it coordinates. The metrics
/// and exporters show that part, so a sum over brokers counts each group once. [LagHandler] merges
/// the parts for the console, `top` and reviews. All of it runs on the `management` loop.
@NullMarked
package io.millrace.management.lag;

import org.jspecify.annotations.NullMarked;
