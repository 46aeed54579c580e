package dev.reknit.weaver.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.Attribute;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/** Reads a class file into a {@link ClassModel}. */
public final class ClassModelReader extends ClassVisitor {
    private static final String LAMBDAS = "java/lang/invoke/LambdaMetafactory";

    private final List<AnnotationModel> annotations = new ArrayList<>();
    private final List<FieldModel> fields = new ArrayList<>();
    private final List<MethodModel> methods = new ArrayList<>();
    private final List<String> attributes = new ArrayList<>();
    private final List<String> permitted = new ArrayList<>();
    /** The parameters with Spring's {@code @Value}. */
    private final List<InjectedFields.Parameter> valueParameters = new ArrayList<>(0);

    private int version;
    private int access;
    /** The modifiers of a nested class as declared, from its {@code InnerClasses} entry; -1 if it has none. */
    private int nestedAccess = -1;

    private String name = "";
    private @Nullable String signature;
    private @Nullable String superName;
    private List<String> interfaces = List.of();
    private final Nesting nesting = new Nesting();
    /** Whether the class is local or anonymous. */
    private boolean isLocal;

    private final List<ClassModel.Lambda> lambdas = new ArrayList<>(0);

    private ClassModelReader() {
        super(OpenedClassReader.ASM_API);
    }

    /**
     * Reads the complete model of a class, including the method bodies.
     *
     * @throws ClassFileException if the class file cannot be read
     */
    public static ClassModel whole(byte[] classFile) {
        return read(classFile, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    }

    /**
     * Reads all but the method bodies.
     *
     * @throws ClassFileException if it cannot be read
     */
    public static ClassModel outline(byte[] classFile) {
        return read(classFile, ClassReader.SKIP_CODE);
    }

    /** Returns the default values of an annotation type by attribute; empty for other classes and unreadable files. */
    static Map<String, Object> defaults(byte @Nullable [] classFile) {
        Map<String, Object> defaults = new HashMap<>();
        if (classFile == null) {
            return defaults;
        }
        ClassVisitor attributes = new ClassVisitor(OpenedClassReader.ASM_API) {
            @Override
            public MethodVisitor visitMethod(
                    int access,
                    String name,
                    String descriptor,
                    @Nullable String signature,
                    String @Nullable [] exceptions) {
                return new MethodVisitor(api) {
                    @Override
                    public AnnotationVisitor visitAnnotationDefault() {
                        return new AnnotationReader.Default(name, defaults);
                    }
                };
            }
        };
        try {
            OpenedClassReader.of(classFile).accept(attributes, ClassReader.SKIP_CODE);
        } catch (RuntimeException | Error unreadable) {
            return Map.of();
        }
        return defaults;
    }

    private static ClassModel read(byte[] classFile, int flags) {
        ClassModelReader reader = new ClassModelReader();
        ClassModel type = parse(classFile, flags, reader);
        // Injected fields are recognized by their assignments, so even an outline needs the code here.
        if (InjectedFields.mayOccurIn(type)) {
            ClassModel code = (flags & ClassReader.SKIP_CODE) == 0
                    ? type
                    : parse(classFile, ClassReader.SKIP_DEBUG, new ClassModelReader());
            InjectedFields.mark(type, code, reader.valueParameters);
        }
        return type;
    }

    private static ClassModel parse(byte[] classFile, int flags, ClassModelReader reader) {
        try {
            OpenedClassReader.of(classFile).accept(reader, flags);
        } catch (RuntimeException | Error unreadable) { // ASM can throw anything on bad input
            throw ClassFileException.of(unreadable);
        }
        return new ClassModel(
                reader.version,
                reader.access,
                reader.nestedAccess < 0 ? reader.access : reader.nestedAccess,
                reader.name,
                reader.signature,
                reader.superName,
                reader.interfaces,
                reader.annotations,
                reader.fields,
                reader.methods,
                reader.attributes,
                reader.nesting.of(reader.name, reader.version),
                reader.permitted,
                reader.isLocal,
                reader.lambdas);
    }

    @Override
    public void visit(
            int version,
            int access,
            String name,
            @Nullable String signature,
            @Nullable String superName,
            String @Nullable [] interfaces) {
        this.version = version & 0xFFFF;
        this.access = access;
        this.name = name;
        this.signature = signature;
        this.superName = superName;
        this.interfaces = interfaces == null ? List.of() : List.of(interfaces);
    }

    @Override
    public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
        return new AnnotationReader(descriptor, annotations);
    }

    @Override
    public void visitAttribute(Attribute attribute) {
        if (attribute.type != null) { // null in damaged class files
            attributes.add(attribute.type);
        }
    }

    @Override
    public void visitInnerClass(String nested, @Nullable String outer, @Nullable String simpleName, int modifiers) {
        if (nested.equals(name)) {
            nestedAccess = modifiers;
            isLocal |= outer == null;
        }
        nesting.inner(nested, outer);
    }

    @Override
    public void visitOuterClass(String owner, @Nullable String method, @Nullable String descriptor) {
        nesting.outer(owner);
        isLocal = true;
    }

    @Override
    public void visitNestHost(String host) {
        nesting.host(host);
    }

    @Override
    public void visitNestMember(String member) {
        nesting.member(member);
    }

    @Override
    public void visitPermittedSubclass(String subclass) {
        permitted.add(subclass);
    }

    @Override
    public FieldVisitor visitField(
            int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
        expect(!name.isEmpty() && Descriptor.isOfField(descriptor), name, descriptor);
        List<AnnotationModel> memberAnnotations = new ArrayList<>();
        fields.add(new FieldModel(access, name, descriptor, signature, value, memberAnnotations, /* declarer= */ null));
        return new FieldVisitor(api) {
            @Override
            public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
                return new AnnotationReader(descriptor, memberAnnotations);
            }
        };
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        expect(!name.isEmpty() && Descriptor.isOfMethod(descriptor), name, descriptor);
        List<AnnotationModel> memberAnnotations = new ArrayList<>();
        List<Integer> keyParameters = new ArrayList<>();
        List<MethodModel.FieldWrite> writes = new ArrayList<>();
        List<MethodModel.Call> delegatedCalls = new ArrayList<>(1);
        String owner = this.name;
        List<String> unrecordedInputs = new ArrayList<>(0);
        List<MethodModel.Effect> effects = new ArrayList<>(1);
        List<String> callerLookups = new ArrayList<>(0);
        // The visitors below fill the lists of this model while the method is read.
        methods.add(new MethodModel(
                access,
                name,
                descriptor,
                signature,
                exceptions == null ? List.of() : List.of(exceptions),
                memberAnnotations,
                keyParameters,
                writes,
                delegatedCalls,
                unrecordedInputs,
                effects,
                callerLookups));
        // From the inside out, the visitors find the one call to which the method only delegates, the inputs that a
        // journal cannot record, and the lookups of the caller.
        MethodVisitor code = new CallerInspections(
                callerLookups, new Unrecorded(unrecordedInputs, new DelegationDetector(delegatedCalls)));
        // Effects lists the instructions that may mutate an object. ParameterOnStack tells whether the value that a
        // field is about to get is a parameter.
        ParameterOnStack parameterOnStack = new ParameterOnStack(descriptor, new Effects(effects, owner, code));
        return new MethodVisitor(api, parameterOnStack) {
            @Override
            public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
                return new AnnotationReader(descriptor, memberAnnotations);
            }

            @Override
            public @Nullable AnnotationVisitor visitParameterAnnotation(
                    int parameter, String descriptor, boolean visible) {
                if (descriptor.equals(InjectedFields.VALUE)) {
                    valueParameters.add(new InjectedFields.Parameter(methods.getLast(), parameter));
                }
                if (descriptor.equals(Marks.KEY)) {
                    keyParameters.add(parameter);
                }
                return null;
            }

            @Override
            public void visitInvokeDynamicInsn(String method, String factory, Handle bootstrap, Object... arguments) {
                // The first two bootstrap arguments are the interface method's erased type and the lambda's body.
                if (bootstrap.getOwner().equals(LAMBDAS)
                        && arguments.length > 1
                        && arguments[0] instanceof Type erased
                        && arguments[1] instanceof Handle body) {
                    lambdas.add(new ClassModel.Lambda(
                            Type.getReturnType(factory).getInternalName(),
                            method,
                            erased.getDescriptor(),
                            new MethodModel.Call(body.getOwner(), body.getName(), body.getDesc(), null)));
                }
                super.visitInvokeDynamicInsn(method, factory, bootstrap, arguments);
            }

            @Override
            public void visitFieldInsn(int opcode, String of, String field, String type) {
                if ((opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) && of.equals(owner)) {
                    writes.add(
                            new MethodModel.FieldWrite(field, opcode == Opcodes.PUTSTATIC, parameterOnStack.isGiven()));
                }
                super.visitFieldInsn(opcode, of, field, type);
            }
        };
    }

    /** Rejects members that the JVM would reject, so that later code need not handle them. */
    private static void expect(boolean valid, String name, String descriptor) {
        if (!valid) {
            throw new IllegalArgumentException(
                    "a member is named \"" + name + "\" and has the descriptor " + descriptor);
        }
    }
}
