/// A shop whose database publishes events through an outbox. Start with [Checkout].
@NullMarked
package com.example.commerce;

import org.jspecify.annotations.NullMarked;
