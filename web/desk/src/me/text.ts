// What the page of one's own settings says alone.

export const me = {
  settings: ["Settings", "个人设置"],
  appearance: ["Appearance", "外观"],
  ownPassword: ["Password", "密码"],
  passwordOld: ["Current password", "当前密码"],
  passwordNew: ["New password", "新密码"],
  passwordAgain: ["Confirm new password", "确认新密码"],
  passwordRule: ["At least 8 characters.", "至少 8 个字符。"],
  passwordDiffers: ["The passwords do not match.", "两次输入不一致。"],
  passwordChange: ["Change password", "修改密码"],
  passwordChanged: ["Your password was changed. Other devices and programs need the new one.", "密码已修改。其他设备和程序需使用新密码登录。"],
  ring: ["Ringtone", "铃声"],
  ringTwo: ["Two tones", "双音"],
  ringSoft: ["Soft", "柔和"],
  ringBell: ["Bell", "铃铛"],
  loudness: ["Volume", "音量"],
  listenOnce: ["Preview", "试听"],
} as const;
