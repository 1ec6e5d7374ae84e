package io.millrace.linking.cut;

/// A producer id with one of its epochs.
public record ProducerEpoch(long id, short epoch) {}
