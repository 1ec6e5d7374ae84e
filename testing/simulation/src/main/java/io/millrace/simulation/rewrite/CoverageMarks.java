package io.millrace.simulation.rewrite;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// Which marks a run has come by. Each loader has its own set, and its runs follow each other on
/// one thread.
public final class CoverageMarks {

  private static final ClassDesc HERE = ClassDesc.of(CoverageMarks.class.getName());
  private static final MethodTypeDesc REACH =
      MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_int);

  private static final CoverageMark[] MARKS = CoverageMark.values();
  private static final EnumSet<CoverageMark> REACHED = EnumSet.noneOf(CoverageMark.class);

  private CoverageMarks() {}

  /// A run begins.
  public static void begin() {
    REACHED.clear();
  }

  public static void reach(CoverageMark mark) {
    REACHED.add(mark);
  }

  /// For rewritten classes.
  public static void reach(int ordinal) {
    REACHED.add(MARKS[ordinal]);
  }

  public static Set<CoverageMark> reached() {
    return Collections.unmodifiableSet(REACHED);
  }

  /// Has the places of a class told.
  ///
  /// @param name as in [Class#getName]
  /// @return the same where there are none
  static byte[] mark(String name, byte[] classFile) {
    byte[] marked = classFile;
    for (CoverageMark mark : CoverageMark.values()) {
      if (name.equals(mark.owner())) {
        marked = mark(mark, marked);
      }
    }
    return marked;
  }

  static byte[] mark(CoverageMark mark, byte[] classFile) {
    ClassFile format = ClassFile.of();
    return format.transformClass(
        format.parse(classFile),
        (type, element) -> {
          if (element instanceof MethodModel method
              && mark.isIn(method.methodName().stringValue())) {
            type.transformMethod(method, MethodTransform.transformingCode(in(mark)));
          } else {
            type.with(element);
          }
        });
  }

  private static CodeTransform in(CoverageMark mark) {
    String instruction = mark.instruction();
    return new CodeTransform() {
      @Override
      public void atStart(CodeBuilder code) {
        if (instruction == null) {
          tell(code, mark);
        }
      }

      @Override
      public void accept(CodeBuilder code, CodeElement element) {
        if (instruction != null && names(element, instruction)) {
          tell(code, mark);
        }
        code.with(element);
      }
    };
  }

  private static boolean names(CodeElement element, String instruction) {
    return switch (element) {
      case InvokeInstruction call -> call.name().equalsString(instruction);
      case FieldInstruction field ->
          field.opcode() == Opcode.GETSTATIC && field.name().equalsString(instruction);
      default -> false;
    };
  }

  private static void tell(CodeBuilder code, CoverageMark mark) {
    code.loadConstant(mark.ordinal()).invokestatic(HERE, "reach", REACH);
  }
}
