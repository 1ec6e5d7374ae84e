package io.millrace.management.hot.advice;

/// Something that makes a topic's partitions more even, or a hot one easier to consume.
///
/// @param what to do
/// @param fullest the part of all bytes that the fullest partition gets then, from 0 to 1
/// @param cost what it does to the order of records
/// @param command that does it or begins it; empty where producers have to change
public record Cure(String what, double fullest, String cost, String command) {}
