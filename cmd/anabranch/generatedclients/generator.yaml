# Formatting the generated files takes time, and changes no behaviour.
post_hooks: []
