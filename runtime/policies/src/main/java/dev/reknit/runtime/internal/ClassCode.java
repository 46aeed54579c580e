package dev.reknit.runtime.internal;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.invoke.MethodHandleInfo;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads from a class file the methods that each method uses, and the attributes of annotations. The runtime rather than
 * the weaver reads the file, because the helper methods of workflows and classes under an aspect are not woven.
 *
 * <p>A <i>member</i> is identified by its name followed by its descriptor. Each method throws a
 * {@link FileNotFoundException} if the class has no class file, and another {@link IOException} if the file is
 * malformed.
 */
public final class ClassCode {
    private static final String ORDERED_WRITE = "putOrdered.+|put.+Volatile|setRelease|setVolatile|compareAnd.+";

    private ClassCode() {}

    /**
     * Returns, for each member that has code, the names of the methods that it calls or refers to under a
     * {@code finally} block, a monitor, or a handler of {@link Error} or {@link Throwable}.
     */
    public static Map<String, Set<String>> underHandlers(Class<?> type) throws IOException {
        return read(type, file -> {
            Map<String, Set<String>> uses = new HashMap<>();
            for (MethodModel each : file.methods()) {
                each.findAttribute(Attributes.code())
                        .ifPresent(code -> uses.put(member(each), usesAt(handledOffsets(each, code), code)));
            }
            return uses;
        });
    }

    private static BitSet handledOffsets(MethodModel method, CodeAttribute code) {
        BitSet offsets = new BitSet();
        offsets.set(0, code.codeLength(), method.flags().has(AccessFlag.SYNCHRONIZED));
        for (ExceptionCatch each : code.exceptionHandlers()) {
            // A handler without a type catches everything, as for a finally block.
            if (each.catchType()
                    .map(type -> type.asInternalName().matches("java/lang/(Error|Throwable)"))
                    .orElse(true)) {
                offsets.set(code.labelToBci(each.tryStart()), code.labelToBci(each.tryEnd()));
            }
        }
        return offsets;
    }

    private static Set<String> usesAt(BitSet offsets, CodeAttribute code) {
        Set<String> names = new HashSet<>();
        int offset = 0;
        for (CodeElement each : code) {
            if (offsets.get(offset) && each instanceof InvokeInstruction call) {
                names.add(call.name().stringValue());
            } else if (offsets.get(offset) && each instanceof InvokeDynamicInstruction site) {
                for (LoadableConstantEntry argument :
                        site.invokedynamic().bootstrap().arguments()) {
                    // The lower kinds are those of fields.
                    if (argument instanceof MethodHandleEntry handle
                            && handle.kind() >= MethodHandleInfo.REF_invokeVirtual) {
                        names.add(handle.reference().name().stringValue());
                    }
                }
            }
            offset += each instanceof Instruction instruction ? instruction.sizeInBytes() : 0;
        }
        return names;
    }

    /** Returns the binary names of the classes that a class creates, catches, declares as thrown or otherwise uses. */
    public static List<String> namedClasses(Class<?> type) throws IOException {
        return read(
                type,
                file -> constants(file, ClassEntry.class)
                        .map(each -> each.asInternalName().replace('/', '.'))
                        .toList());
    }

    /**
     * Returns the attributes that each annotation sets explicitly, by the annotated member followed by the annotation's
     * descriptor. For an annotation on the class, the member is empty.
     */
    public static Map<String, Set<String>> annotationAttributes(Class<?> type) throws IOException {
        return read(type, file -> {
            Map<String, Set<String>> found = new HashMap<>();
            addAnnotations("", file, found);
            for (FieldModel each : file.fields()) {
                addAnnotations(each.fieldName().stringValue() + each.fieldType().stringValue(), each, found);
            }
            for (MethodModel each : file.methods()) {
                addAnnotations(member(each), each, found);
            }
            return found;
        });
    }

    private static void addAnnotations(String member, AttributedElement annotated, Map<String, Set<String>> found) {
        for (var attribute : annotated.findAttributes(Attributes.runtimeVisibleAnnotations())) {
            for (Annotation annotation : attribute.annotations()) {
                Set<String> names = new HashSet<>();
                for (AnnotationElement each : annotation.elements()) {
                    names.add(each.name().stringValue());
                }
                found.put(member + annotation.className().stringValue(), names);
            }
        }
    }

    /**
     * Returns whether an instance method that a class declares is synchronized or has a synchronized block, or the
     * class orders its accesses to memory by {@code Unsafe} or a {@code VarHandle}.
     */
    public static boolean synchronizes(Class<?> type) throws IOException {
        return read(type, file -> ordersWrites(file) || file.methods().stream().anyMatch(ClassCode::locksInInstance));
    }

    private static boolean ordersWrites(ClassModel file) {
        List<String> names =
                constants(file, Utf8Entry.class).map(Utf8Entry::stringValue).toList();
        return (names.contains("sun/misc/Unsafe") || names.contains("java/lang/invoke/VarHandle"))
                && names.stream().anyMatch(Pattern.compile(ORDERED_WRITE).asMatchPredicate());
    }

    private static boolean locksInInstance(MethodModel method) {
        return !method.flags().has(AccessFlag.STATIC)
                && method.code()
                        .filter(code -> method.flags().has(AccessFlag.SYNCHRONIZED)
                                || code.elementStream().anyMatch(MonitorInstruction.class::isInstance))
                        .isPresent();
    }

    private static String member(MethodModel method) {
        return method.methodName().stringValue() + method.methodType().stringValue();
    }

    private static <T extends PoolEntry> Stream<T> constants(ClassModel file, Class<T> kind) {
        return StreamSupport.stream(file.constantPool().spliterator(), false)
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    /** Answers a query, which parses the parts of the file that it reads. */
    private static <T> T read(Class<?> type, Function<ClassModel, T> query) throws IOException {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) {
                throw new FileNotFoundException("no class file of " + type.getName());
            }
            return query.apply(ClassFile.of().parse(file.readAllBytes()));
        } catch (IllegalArgumentException malformed) {
            throw new IOException("malformed class file of " + type.getName(), malformed);
        }
    }

    /** Returns the names of the fields that some methods use, also by other methods and lambdas of their class. */
    public static Set<String> fieldsUsedBy(Class<?> type, Collection<String> methodNames) throws IOException {
        return read(type, file -> {
            Set<String> fields = new HashSet<>();
            List<String> methods = new ArrayList<>(methodNames);
            for (int i = 0; i < methods.size(); i++) {
                String name = methods.get(i);
                for (MethodModel each : file.methods()) {
                    if (each.methodName().equalsString(name)
                            && each.findAttribute(Attributes.code()).orElse(null) instanceof CodeAttribute code) {
                        BitSet all = new BitSet();
                        all.set(0, code.codeLength());
                        usesAt(all, code).stream()
                                .filter(callee -> !methods.contains(callee))
                                .forEach(methods::add);
                        code.elementStream()
                                .filter(FieldInstruction.class::isInstance)
                                .forEach(use -> fields.add(
                                        ((FieldInstruction) use).name().stringValue()));
                    }
                }
            }
            return fields;
        });
    }
}
