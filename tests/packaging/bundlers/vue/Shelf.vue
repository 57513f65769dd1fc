<script setup>
import { ref } from "vue";

defineProps({ packs: Array, anchor: String, nodes: String });
const chosen = ref(0);
</script>

<template>
  <h1>Shelf</h1>
  <button v-for="({ name }, index) in packs" :key="name" @click="chosen = index">{{ name }}</button>
  <medproof-verify :code="packs[chosen].code" purpose="buyer" :anchor="anchor" :nodes="nodes" lang="en">
    The check has not started. Ask the pharmacist about this medicine.
  </medproof-verify>
</template>
