package io.millrace.simulation.rewrite;

import static java.lang.constant.ConstantDescs.CD_long;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;

/// Lets replication streams coalesce their frames at the low rates of a random program, by counting
/// each deferrable batch many times.
public final class BusyStreams {
  private static final int WEIGHT = 100;

  private static boolean isEnabled;

  private BusyStreams() {}

  public static void setEnabled(boolean enabled) {
    isEnabled = enabled;
  }

  /// Called by the rewritten class.
  public static long weigh(long batches) {
    return isEnabled ? WEIGHT * batches : batches;
  }

  /// @param name as in [Class#getName]
  static byte[] insert(String name, byte[] classFile) {
    if (!name.equals("io.millrace.replication.frame.FrameTicks")) {
      return classFile;
    }
    ClassTransform weighed =
        ClassTransform.transformingMethodBodies((code, element) -> {
          code.with(element);
          if (element instanceof InvokeInstruction call
              && call.name().equalsString("takeDeferrableBatches")) {
            code.invokestatic(
                ClassDesc.of(BusyStreams.class.getName()),
                "weigh",
                MethodTypeDesc.of(CD_long, CD_long));
          }
        });
    return ClassFile.of().transformClass(ClassFile.of().parse(classFile), weighed);
  }
}
