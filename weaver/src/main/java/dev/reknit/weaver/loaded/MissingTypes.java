package dev.reknit.weaver.loaded;

import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.pool.TypePool;
import org.jspecify.annotations.Nullable;

/**
 * A type cache that substitutes an empty class for any missing type. A method may refer to types that are not on the
 * class path, such as optional dependencies, and advice only passes their values on.
 */
final class MissingTypes implements TypePool.CacheProvider {
    private final TypePool.CacheProvider known = Simple.withObjectType();

    @Override
    public TypePool.@Nullable Resolution find(String name) {
        return known.find(name);
    }

    @Override
    public TypePool.Resolution register(String name, TypePool.Resolution found) {
        return known.register(name, found instanceof TypePool.Resolution.Illegal ? empty(name) : found);
    }

    private static TypePool.Resolution empty(String name) {
        return new TypePool.Resolution.Simple(new TypeDescription.Latent(
                name, Opcodes.ACC_PUBLIC, TypeDescription.Generic.OfNonGenericType.ForLoadedType.of(Object.class)));
    }

    @Override
    public void clear() {
        known.clear();
    }
}
