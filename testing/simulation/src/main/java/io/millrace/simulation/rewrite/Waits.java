package io.millrace.simulation.rewrite;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/// Calls of a worker's job that wait for a device and hold no guard of a partition. The world goes
/// on while their syncs take time, as it does in production: records are appended, leaders change,
/// processes die.
///
/// All runs on one thread, on which a guard would let anybody in again. So each place is named here
/// after its locks were looked at.
enum Waits {
  /// Group commit. Others that need the lock of the log's upkeep are jobs, and wait; but for who
  /// deletes the log, which the flush puts up with.
  FLUSH("io.millrace.directories.FlushQueue", "flushExclusively", "run"),
  /// A follower's log is cut: its partition keeps everybody from it, and metadata back.
  CUT("io.millrace.log.LogTruncation", "cut", "sync");

  private static final ClassDesc HERE = ClassDesc.of(Deterministic.class.getName());
  private static final MethodTypeDesc LET_GO =
      MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_boolean);

  private final String owner;
  private final String method;
  private final String call;

  Waits(String owner, String method, String call) {
    this.owner = owner;
    this.method = method;
    this.call = call;
  }

  String owner() {
    return owner;
  }

  /// Has the run told of the waits in a class.
  ///
  /// @param name as in [Class#getName]
  /// @return the same where there are none
  static byte[] tell(String name, byte[] classFile) {
    byte[] told = classFile;
    for (Waits wait : values()) {
      if (name.equals(wait.owner)) {
        told = wait.tell(told);
      }
    }
    return told;
  }

  /// @throws IllegalStateException when the class has no such place (any more)
  private byte[] tell(byte[] classFile) {
    ClassFile format = ClassFile.of();
    int[] places = {0};
    CodeTransform around =
        (code, element) -> {
          boolean here = isHere(element);
          if (here) {
            places[0]++;
            code.loadConstant(1).invokestatic(HERE, "letGo", LET_GO);
          }
          code.with(element);
          if (here) {
            code.loadConstant(0).invokestatic(HERE, "letGo", LET_GO);
          }
        };
    byte[] told =
        format.transformClass(
            format.parse(classFile),
            (type, element) -> {
              if (element instanceof MethodModel candidate
                  && candidate.methodName().equalsString(method)) {
                type.transformMethod(candidate, MethodTransform.transformingCode(around));
              } else {
                type.with(element);
              }
            });
    if (places[0] == 0) {
      throw new IllegalStateException(
          owner + "." + method + " does not call " + call + " any more");
    }
    return told;
  }

  private boolean isHere(CodeElement element) {
    return element instanceof InvokeInstruction invoked && invoked.name().equalsString(call);
  }
}
