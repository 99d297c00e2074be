package io.balsa.typed.internal.json;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.DefaultValue;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.schema.AbsentPrimitives;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.util.ClassUtil;

/** Leaves out components that have their {@code @Default} value, and supplies it when they are read. */
public final class DefaultComponents extends SimpleModule {
    private static final long serialVersionUID = 1;

    private final boolean isState;

    /** @param isState whether to also supply zero for a missing primitive */
    public DefaultComponents(boolean isState) {
        this.isState = isState;
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addSerializerModifier(new ValueSerializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public List<BeanPropertyWriter> changeProperties(
                    SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> writers) {
                defaultsOf(bean.getBeanClass())
                        .forEach((component, value) -> writers.replaceAll(
                                writer -> writer.getMember().getName().equals(component.getName())
                                        ? new Omitting(writer, value)
                                        : writer));
                return writers;
            }
        });
        context.addValueInstantiators(new ValueInstantiators.Base() {
            @Override
            public ValueInstantiator modifyValueInstantiator(
                    DeserializationConfig config, BeanDescription.Supplier bean, ValueInstantiator plain) {
                ValueInstantiator inner = isState && bean.getBeanClass().isRecord() && plain.canCreateFromObjectWith()
                        ? new Zeroing(plain)
                        : plain;
                return defaultsOf(bean.getBeanClass()).isEmpty() ? inner : new Supplying(inner);
            }
        });
    }

    /** Jackson itself handles optionals. */
    private static Map<RecordComponent, DefaultValue> defaultsOf(Class<?> type) {
        Map<RecordComponent, DefaultValue> defaults = new HashMap<>();
        if (type.isRecord()) {
            for (DeclaredType.Component component : DeclaredType.of(type).components()) {
                if (component.type().raw() != Optional.class
                        && component.defaultValue() instanceof DefaultValue value) {
                    defaults.put(component.source(), value);
                }
            }
        }
        return defaults;
    }

    private static final class Omitting extends BeanPropertyWriter {
        private final DefaultValue absent;

        Omitting(BeanPropertyWriter plain, DefaultValue absent) {
            super(plain);
            this.absent = absent;
        }

        @Override
        public void serializeAsProperty(Object record, JsonGenerator out, SerializationContext context)
                throws Exception {
            Object value = get(record);
            if (value == null) {
                out.writeNullProperty(getName()); // left out, it would be read as the default
            } else if (!absent.matches(value) || Container.hasComparator(value)) {
                super.serializeAsProperty(record, out, context);
            }
        }
    }

    private static final class Supplying extends ValueInstantiator.Delegating {
        private static final long serialVersionUID = 1;

        /** By the index of the component. */
        private final transient List<@Nullable DefaultValue> defaults = new ArrayList<>();

        Supplying(ValueInstantiator plain) {
            super(plain);
            DeclaredType.of(plain.getValueClass())
                    .components()
                    .forEach(component -> defaults.add(component.defaultValue()));
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] parameters, PropertyValueBuffer values) {
            for (SettableBeanProperty parameter : parameters) {
                if (!values.hasParameter(parameter)
                        && defaults.get(parameter.getCreatorIndex()) instanceof DefaultValue absent) {
                    values.assignParameter(parameter, absent.create());
                }
            }
            return super.createFromObjectWith(context, parameters, values);
        }
    }

    /** Jackson would treat a missing primitive like an explicit null, which a state must refuse. */
    private static final class Zeroing extends ValueInstantiator.Delegating {
        private static final long serialVersionUID = 1;

        /** The components that no annotation keeps out of the JSON. */
        private final transient Set<String> written;

        Zeroing(ValueInstantiator plain) {
            super(plain);
            written = StoredNames.hasCustomLayout(plain.getValueClass())
                    ? Set.of()
                    : DeclaredType.of(plain.getValueClass()).components().stream()
                            .filter(component -> !StoredNames.isIgnored(component.source()))
                            .map(DeclaredType.Component::name)
                            .collect(Collectors.toSet());
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] parameters, PropertyValueBuffer values) {
            for (SettableBeanProperty parameter : parameters) {
                if (parameter.getType().isPrimitive() && !parameter.isRequired() && !values.hasParameter(parameter)) {
                    values.assignParameter(
                            parameter,
                            ClassUtil.defaultValue(parameter.getType().getRawClass()));
                    if (written.contains(parameter.getName())) {
                        AbsentPrimitives.report(getValueClass(), parameter.getName());
                    }
                }
            }
            return super.createFromObjectWith(context, parameters, values);
        }
    }
}
